64
cluster upgrade-check --to 3.14
