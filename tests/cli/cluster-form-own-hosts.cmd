1
cluster form prod.toml --dry-run
env PATH=bin
file prod.toml node = ["a"]
file prod.toml [cluster]
file prod.toml name = "prod"
