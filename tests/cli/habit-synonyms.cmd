0
context ls -o json
config [contexts.prod]
config node = ["rabbit1"]
