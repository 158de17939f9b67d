0
queue load --help
