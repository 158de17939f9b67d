0
__complete queue list --sort r
