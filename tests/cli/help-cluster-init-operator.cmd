0
cluster init operator --help
