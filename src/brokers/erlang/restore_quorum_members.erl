%% A member without data is taken out of its group, so that it never votes with an empty log; it is added anew later.
[case ra:restart_server(quorum_queues, {Name, node()}) of
     {error, Why} when Why == not_started; Why == name_not_registered -> rabbit_quorum_queue:delete_member(Q, node());
     Result -> Result end
 || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue,
    {Name, _} <- [amqqueue:get_pid(Q)], whereis(Name) == undefined, #{nodes := Nodes} <- [amqqueue:get_type_state(Q)],
    lists:member(node(), if is_map(Nodes) -> maps:keys(Nodes); true -> Nodes end)].
