0
context import --help
