0
cluster join --help
