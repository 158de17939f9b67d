0
__complete setup set user ops ''
