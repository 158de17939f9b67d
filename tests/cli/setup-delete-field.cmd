64
setup delete user ann tags=monitoring --yes --node 127.0.0.1:1,management=1
