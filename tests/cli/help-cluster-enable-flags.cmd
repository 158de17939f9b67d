0
cluster enable-flags --help
