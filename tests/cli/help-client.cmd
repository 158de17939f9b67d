0
client --help
