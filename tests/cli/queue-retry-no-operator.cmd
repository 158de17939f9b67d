64
queue retry dead --where age
