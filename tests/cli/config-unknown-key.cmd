78
connect
config [contexts.a]
config vhosst = "x"
