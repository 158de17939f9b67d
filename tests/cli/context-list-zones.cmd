0
context list --format json
config [contexts.prod]
config nodes = [{host = "mq1", zone = "a"}, {host = "mq2"}]
