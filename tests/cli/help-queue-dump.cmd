0
queue dump --help
