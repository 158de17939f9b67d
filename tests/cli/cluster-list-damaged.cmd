3
cluster list
file .local/state/rmqha/clusters/old/manifest.json {"schema_version": 2}
