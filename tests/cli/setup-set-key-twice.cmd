64
setup set binding events destination=mail destination=audit --node 127.0.0.1:1,management=1
