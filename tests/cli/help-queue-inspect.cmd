0
queue inspect --help
