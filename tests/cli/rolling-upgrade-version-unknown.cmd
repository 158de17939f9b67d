64
cluster rolling-upgrade --to 3.14 --hook true
