0
cluster tls check --help
