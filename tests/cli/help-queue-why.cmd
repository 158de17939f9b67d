0
queue why --help
