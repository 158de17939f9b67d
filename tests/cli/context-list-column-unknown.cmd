64
context list --columns nmae
config [contexts.prod]
config node = "a"
