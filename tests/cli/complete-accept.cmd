0
__complete queue migrate q --accept d
