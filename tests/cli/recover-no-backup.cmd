64
--node a,name=rabbit@a failover recover --cluster --no-backup
