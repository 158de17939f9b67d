0
context import kubernetes --help
