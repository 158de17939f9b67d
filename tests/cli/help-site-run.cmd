0
site run --help
