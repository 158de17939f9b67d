0
cluster tls --help
