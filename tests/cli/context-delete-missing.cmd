78
context delete prd
config [contexts.prod]
config node = "a"
