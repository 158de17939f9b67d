64
policy set p '.*' max-length=1 max-length=2 --node 127.0.0.1:1,management=1
