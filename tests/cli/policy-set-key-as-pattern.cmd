64
policy set ttl max-length=1000
