64
setup diff a.toml a.toml --set size=
file a.toml exchanges = ["e${size}"]
