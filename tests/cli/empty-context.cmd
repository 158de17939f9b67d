64
queue purge --context ""
config current = "production"
config [contexts.production]
config node = "127.0.0.1:1"
