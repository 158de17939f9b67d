64
queue purge dead --where type!=invoice and reason=expired --yes
