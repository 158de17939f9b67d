64
setup set user ann --tags monitoring
