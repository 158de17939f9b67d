78
context list
config [contexts.prod]
config host = "a"
