64
vhost delete limits
