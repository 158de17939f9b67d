0
context show a
config [contexts.a]
config tls = "true"
config connection_attempts = "3"
config heartbeat = "2s"
config [[contexts.a.nodes]]
config host = "a"
config port = "1"
