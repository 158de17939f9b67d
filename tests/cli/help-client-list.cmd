0
client list --help
