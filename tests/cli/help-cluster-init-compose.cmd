0
cluster init compose --help
