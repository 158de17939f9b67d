0
site rejoin --help
