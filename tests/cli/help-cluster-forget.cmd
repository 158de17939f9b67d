0
cluster forget --help
