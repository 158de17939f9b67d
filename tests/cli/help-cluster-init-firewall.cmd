0
cluster init firewall --help
