0
setup set user --help
