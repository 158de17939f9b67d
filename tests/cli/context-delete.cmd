0
context delete prod
config current = "prod"
config [contexts.prod]
config node = "a"
