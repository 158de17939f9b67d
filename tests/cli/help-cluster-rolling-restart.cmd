0
cluster rolling-restart --help
