3
failover diagnose rabbit@a.log --since 2026-01-30T20:00:00Z
file rabbit@a.log 2026-01-31 00:00:05.000000+00:00 [info] <0.500.0> accepting AMQP connection <0.1.0>
