65
setup plan definitions.json
file definitions.json {"rabbitmq_version": "4.2.5", "vhosts": [], "users": [{"name": "x", "password_command": "echo ran >&2"}]}
