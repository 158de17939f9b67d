0
cluster init kubernetes --help
