0
site setup --help
