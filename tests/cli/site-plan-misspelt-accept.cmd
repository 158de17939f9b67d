64
site plan --accept lost-dat
