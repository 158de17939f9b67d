0
context import docker --help
