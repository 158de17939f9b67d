0
cluster init --help
