64
queue list --format '{name}'
