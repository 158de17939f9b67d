64
setup apply a.toml --set size=1 --node 127.0.0.1:1,management=1
file a.toml exchanges = ["e"]
