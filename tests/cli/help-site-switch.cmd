0
site switch --help
