0
cluster tls init --help
