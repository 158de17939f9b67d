65
setup plan a.json --node 127.0.0.1:1,management=1
file a.json {"queues": [{"name": "q", "argumnts": {}}]}
