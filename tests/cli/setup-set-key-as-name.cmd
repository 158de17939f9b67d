64
setup set binding source=events destination=mail --node 127.0.0.1:1,management=1
