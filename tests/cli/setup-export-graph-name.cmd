64
setup export shop.mmd --node 127.0.0.1:1,management=1
