64
queue list -p shop
