64
--runner-kind kubectl --node 127.0.0.1:1,name=rabbit@mq-0 cluster rolling-upgrade --to 4.2 --hook true
