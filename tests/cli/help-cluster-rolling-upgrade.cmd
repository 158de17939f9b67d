0
cluster rolling-upgrade --help
