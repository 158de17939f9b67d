64
connect --wait 60s
