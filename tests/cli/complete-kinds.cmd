0
__complete setup list ''
