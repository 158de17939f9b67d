64
monitor status --observe 1m --deadline 10s
