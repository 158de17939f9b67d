64
policy set short '.*' message-ttl=60x
