%% Moves the leader of the quorum queue _2 in vhost _1 to the node _3.
{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(_1, queue, _2)),
rabbit_quorum_queue:transfer_leadership(Q, binary_to_atom(_3, utf8)).
