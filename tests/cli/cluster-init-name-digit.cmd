64
cluster init kubernetes --name 1mq --dry-run
