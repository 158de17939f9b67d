%% The number of quorum queues and streams that count the node _1 as a member.
Node = binary_to_atom(_1, utf8),
length([Q || Q <- rabbit_amqqueue:list(), #{nodes := Nodes} <- [amqqueue:get_type_state(Q)],
             case is_map(Nodes) of true -> is_map_key(Node, Nodes); false -> lists:member(Node, Nodes) end]).
