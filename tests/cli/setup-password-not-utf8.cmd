65
setup apply a.toml --node 127.0.0.1:1,management=1
file a.toml users = [{ name = "u", password_command = "printf 'p\\344ss'" }]
