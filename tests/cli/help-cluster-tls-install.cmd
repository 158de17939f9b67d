0
cluster tls install --help
