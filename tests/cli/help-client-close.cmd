0
client close --help
