65
failover diagnose --until 2026-02-01
config [[contexts.prod.nodes]]
config host = "127.0.0.1"
config name = "rabbit@localhost"
config [contexts.prod.runner]
config log_folder = "/nowhere"
env RMQHA_CONTEXT=prod
