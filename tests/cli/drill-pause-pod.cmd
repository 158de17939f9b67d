64
--node 127.0.0.1:1,management=1,prometheus=1,name=rabbit@a --runner-kind kubectl failover drill --fault kill,pause --yes
