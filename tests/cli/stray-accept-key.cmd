64
queue delete old --accept route links --yes
