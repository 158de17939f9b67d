64
monitor status --stuck-after 5s
