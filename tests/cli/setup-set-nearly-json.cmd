64
setup set global-parameter p 'value={a:1}' --node 127.0.0.1:1,management=1
