0
setup set binding --help
