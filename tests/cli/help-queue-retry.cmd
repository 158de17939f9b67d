0
queue retry --help
