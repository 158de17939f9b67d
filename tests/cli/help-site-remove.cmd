0
site remove --help
