78
cluster tls install --node 127.0.0.1:1,name=rabbit@a
file tls/ca.pem text
