0
context list --format csv
config [contexts.prod]
config node = "a"
config vhost = "=1+1"
