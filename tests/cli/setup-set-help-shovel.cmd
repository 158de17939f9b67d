0
setup set shovel --help
