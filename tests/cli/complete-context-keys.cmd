0
__complete context set prod pass
