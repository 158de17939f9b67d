0
site --help
