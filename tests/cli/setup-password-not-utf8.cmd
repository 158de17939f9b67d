65
setup diff a.toml a.toml
file a.toml users = [{ name = "u", password_command = "printf 'p\\344ss'" }]
