64
setup vhost delete old --yes
