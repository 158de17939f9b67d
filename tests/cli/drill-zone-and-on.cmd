64
failover drill --zone a --on leader
