0
context delete prod --if-exists --format json
