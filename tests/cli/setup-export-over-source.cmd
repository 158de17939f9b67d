64
setup export shop.toml --node 127.0.0.1:1,management=1
file shop.toml queues = ["orders"]
