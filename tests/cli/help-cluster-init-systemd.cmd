0
cluster init systemd --help
