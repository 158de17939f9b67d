%% Removes the node _1 from all streams. On 3.10, `rabbitmq-streams delete_replica` refuses a node that does not run.
%% The coordinator drops a former member by itself only minutes later, and needs its vote until then.
%% from 3.9: rabbit_stream_coordinator:delete_replica/2
Node = binary_to_atom(_1, utf8),
[rabbit_stream_coordinator:delete_replica(Id, Node)
 || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_stream_queue,
    #{name := Id, nodes := Nodes} <- [amqqueue:get_type_state(Q)], lists:member(Node, Nodes)],
catch ra:remove_member({rabbit_stream_coordinator, node()}, {rabbit_stream_coordinator, Node}).
