0
site status --help
