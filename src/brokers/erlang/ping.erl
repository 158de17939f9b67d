%% "pong" if the node reaches the node _1.
net_adm:ping(binary_to_atom(_1, utf8)).
