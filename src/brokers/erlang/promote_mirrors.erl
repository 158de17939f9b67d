%% _1: the list of lost nodes. _2: the list of nodes that may have mirrors, the preferred one first.
%%
%% A node that boots erases its mirrors of queues that another node leads. This makes the stopped mirrors of the lost
%% nodes' queues their leaders, also on a node that waits for its peers. `forget_cluster_node --offline` does the same,
%% but also deletes the queues without a mirror unannounced, and before RabbitMQ 3.13 the streams of those nodes. A node
%% that stopped as the leader is not among the recoverable mirrors, so the node's own disk counts, too.
%% Releases: to 3.13
-include("node_list.hrl").
yes = mnesia:force_load_table(rabbit_durable_queue), ok = mnesia:wait_for_tables([rabbit_durable_queue], 60000),
Mirrors = fun(Q) -> try amqqueue:get_recoverable_slaves(Q) of L when is_list(L) -> L; _ -> [] catch _:_ -> [] end end,
Dir = mnesia:system_info(directory),
OnDisk = maps:from_list([{hd(binary:split(<<Text/binary, "INDEX: ">>, [<<0>>, <<10, "INDEX: ">>])), [node()]}
                         || File <- filelib:wildcard("msg_stores/vhosts/*/queues/*/.queue_name", Dir),
                            {ok, Text} <- [file:read_file(filename:join(Dir, File))]]),
Holders = fun(Q) -> {_, VHost, _, Name} = amqqueue:get_name(Q),
    maps:get(<<"VHOST: ", VHost/binary, 10, "QUEUE: ", Name/binary>>, OnDisk, []) ++ Mirrors(Q) end,
{atomic, _} = mnesia:sync_transaction(fun() ->
    [mnesia:write(rabbit_durable_queue, amqqueue:set_pid(Q, rabbit_misc:node_to_fake_pid(Best)), write)
     || Q <- mnesia:match_object(rabbit_durable_queue, amqqueue:pattern_match_all(), write),
        is_pid(amqqueue:get_pid(Q)), lists:member(node(amqqueue:get_pid(Q)), NodeList(_1)),
        Best <- lists:sublist([N || N <- NodeList(_2), lists:member(N, Holders(Q))], 1)] end),
ok = mnesia:sync_log().
