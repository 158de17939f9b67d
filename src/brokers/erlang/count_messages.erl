%% The number of messages in all queues, or "unknown". list_queues handles one vhost per call, and each call takes a
%% second. The count of a quorum queue is known only to the node of its leader.
Count = fun(Q) -> [{messages, N}] = rpc:call(amqqueue:qnode(Q), rabbit_amqqueue, info, [Q, [messages]], 20000), N end,
try [] = lists:flatmap(fun(V) -> rabbit_amqqueue:list_down(V) end, rabbit_vhost:list_names()),
    lists:sum(lists:map(Count, rabbit_amqqueue:list()))
catch _:_ -> unknown end.
