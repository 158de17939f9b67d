%% Removes the node _1 from quorum queues and the stream coordinator. `forget_cluster_node` does that too, but refuses a
%% node that the forced metadata store has dropped already.
Node = binary_to_atom(_1, utf8), rabbit_quorum_queue:shrink_all(Node),
catch ra:remove_member({rabbit_stream_coordinator, node()}, {rabbit_stream_coordinator, Node}), ok.
