0
__complete queue list --columns name,me
