64
setup export graph.svg --node 127.0.0.1:1,management=1
