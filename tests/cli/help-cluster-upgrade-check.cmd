0
cluster upgrade-check --help
