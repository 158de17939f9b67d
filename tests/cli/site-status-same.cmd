3
site status --active a --standby a --format nagios
