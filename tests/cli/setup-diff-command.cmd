1
setup diff a.toml b.toml
file a.toml users = ["u"]
file a.toml exchanges = ["e"]
file b.toml users = [{ name = "u", password_command = "printf 's%s' 3cret" }]
secret 3cret
