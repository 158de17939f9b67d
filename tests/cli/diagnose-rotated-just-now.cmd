1
failover diagnose --node localhost,name=rabbit@localhost --runner-log-folder . --since 2026-01-30T23:45:00Z --until 2026-02-01
file rabbit@localhost.log
file rabbit@localhost.log.1 2026-01-30 23:40:00.000000+00:00 [info] <0.500.0> accepting AMQP connection <0.1.0>
file rabbit@localhost.log.1 2026-01-30 23:50:00.000000+00:00 [warning] <0.500.0> memory resource limit alarm set on node 'rabbit@localhost'.
