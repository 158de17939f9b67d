3
setup diff a.toml b.toml
file a.toml users = [{ name = "u", password_command = "false" }]
file b.toml users = [{ name = "u", password_hash = "AAAA" }]
