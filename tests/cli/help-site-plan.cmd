0
site plan --help
