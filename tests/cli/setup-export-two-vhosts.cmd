69
setup export --vhost a --only-vhost b --node 127.0.0.1:1,management=1
