64
health
