0
cluster drain --help
