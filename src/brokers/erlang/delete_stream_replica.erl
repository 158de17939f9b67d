%% Deletes the replica of the stream _2 in vhost _1 on the node _3, which need not run.
%% Releases: from 3.9
{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(_1, queue, _2)),
{ok, ok, _} = rabbit_stream_coordinator:delete_replica(maps:get(name, amqqueue:get_type_state(Q)), binary_to_atom(_3, utf8)), ok.
