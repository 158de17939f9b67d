64
connections
