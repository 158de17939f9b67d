0
cluster init haproxy --help
