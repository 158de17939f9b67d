%% A member without data is taken out of its group, so that it never votes with an empty log; it is added anew later.
%% to 3.8: ra:restart_server/1
-include("ra_systems.hrl").
[case if HasSystems -> ra:restart_server(quorum_queues, {Name, node()}); true -> ra:restart_server({Name, node()}) end of
     {error, Why} when Why == not_started; Why == name_not_registered ->
         {_, VHost, _, Queue} = amqqueue:get_name(Q), rabbit_quorum_queue:delete_member(VHost, Queue, node());
     Result -> Result end
 || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue,
    {Name, _} <- [amqqueue:get_pid(Q)], whereis(Name) == undefined, #{nodes := Nodes} <- [amqqueue:get_type_state(Q)],
    lists:member(node(), if is_map(Nodes) -> maps:keys(Nodes); true -> Nodes end)].
