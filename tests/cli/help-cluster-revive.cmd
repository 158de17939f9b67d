0
cluster revive --help
