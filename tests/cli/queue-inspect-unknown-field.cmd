64
queue inspect dead --where reson=expired
