%% Prints the census. _1: a list of nodes, or "running". _2: "states", "inventory" or "positions". The answer is in
%% Base64, because the tool recodes text and prints log lines in between.
%%
%% Asks all queues at once: the broker's statistics are seconds old, and call a dead queue running. With Mnesia, the
%% bindings of a queue whose node is down are only in the tables of durable routes. An auto-delete exchange goes with
%% its last queue, so its definition has the bindings that lead to it.
%%
%% The broker interprets this, at a cost for each expression that grows with the variables in scope. So the work for
%% each queue stands in small functions or in those of `lists`, and queues with the same arguments and policy share a
%% "shape".
%% to 3.13: amqqueue:get_slave_pids/1 amqqueue:get_sync_slave_pids/1
%% to 4.2: rabbit_mnesia:cluster_nodes/1
%% from 3.9: osiris_writer:query_replication_state/1 ra_directory:list_registered/1 ra_directory:uid_of/2
%% from 3.9: rabbit_stream_coordinator:log_overview/1 rabbit_stream_coordinator:members/1
%% from 3.12: ra:member_overview/1 rabbit_amqqueue:list_durable/0 rabbit_nodes:list_members/0 rabbit_nodes:list_running/0
-include("replica_groups.hrl").
Pack = fun(Term) -> base64:encode(term_to_binary(Term, [{minor_version, 2}])) end,
Durable = if Detailed -> lists:filter(fun amqqueue:is_durable/1, Queues); true -> [] end,
Lasting = proplists:get_all_values(none, lists:zip(lists:map(fun amqqueue:get_exclusive_owner/1, Durable), Durable)),
Asked = maps:from_list(lists:zip(Nodes, Nodes)),
Leaders = (fun() -> maps:from_list([{Name, {Name, N}} || Detailed, {N, Rows = #{}} <- maps:to_list(Raft),
                                                         {Name, Row} <- maps:to_list(Rows), element(2, Row) == leader]) end)(),
Info = {info, [messages, messages_persistent, consumers]},
Requests = lists:zipwith(fun
    (rabbit_classic_queue, Pid) when is_map_key(node(Pid), Asked) -> {node(Pid), rpc:async_call(node(), gen_server2, call, [Pid, Info, 5000])};
    (rabbit_classic_queue, Pid) when is_pid(Pid) -> node(Pid);
    (_, {Name, _}) when is_map_key(Name, Leaders) ->
        #{Name := Id} = Leaders, {Id, rpc:async_call(node(), rabbit_fifo_client, stat, [Id, 5000])};
    (_, _) -> null end, lists:map(fun amqqueue:get_type/1, Lasting), lists:map(fun amqqueue:get_pid/1, Lasting)),
%% The ready messages are not all, even without consumers: a quorum queue withholds those that are delayed or dead.
Total = fun(Id) -> Or(null, fun() ->
    try {ok, #{machine := #{num_messages := All}}, _} = ra:member_overview(Id), All
    catch error:undef -> {ok, {_, Count}, _} = ra:local_query(Id, fun rabbit_fifo:query_messages_total/1), Count end end) end,
Answers = lists:map(fun({Whom, Request}) -> case rpc:yield(Request) of
        {ok, [{_, All}, {_, Persistent}, {_, Consumers}]} -> [Whom, leader, All, Persistent, Consumers];
        {ok, _, Consumers} -> All = Total(Whom), [null, leader, All, All, Consumers];
        _ when is_tuple(Whom) -> [null, unknown];
        {badrpc, {'EXIT', {noproc, _}}} -> [Whom, stopped];
        _ -> [Whom, unknown] end;
    (Home) -> [Home, unknown] end, Requests),
Copies = fun(#{<<"ha-params">> := Count}) when is_integer(Count) -> min(Count, length(Nodes));
            (#{<<"ha-params">> := Names}) -> max(1, length([N || N <- Nodes, lists:member(atom_to_binary(N, utf8), Names)]));
            (#{<<"ha-mode">> := _}) -> length(Nodes);
            (_) -> 1 end,
HasMirrors = erlang:function_exported(amqqueue, get_slave_pids, 1) andalso not Khepri,
Describe = fun({AutoDelete, Arguments, Definition}) ->
    Policy = if is_list(Definition) -> maps:from_list(Definition); true -> #{} end,
    #{definition => Pack({AutoDelete, Arguments}), auto_delete => AutoDelete, mirrors => if HasMirrors -> Copies(Policy) - 1; true -> 0 end,
      keys => [K || {<<"x-", K/binary>>, _, _} <- Arguments, is_binary(unicode:characters_to_binary(K))] ++ maps:keys(Policy)} end,
ShapeOfEach = lists:zip3(lists:map(fun amqqueue:is_auto_delete/1, Lasting), lists:map(fun amqqueue:get_arguments/1, Lasting), lists:map(fun rabbit_policy:effective_definition/1, Lasting)),
Shapes = lists:usort(ShapeOfEach), Numbers = maps:from_list(lists:zip(Shapes, lists:seq(0, length(Shapes) - 1))),
Details = lists:zipwith(fun({{_, VHost, _, Name}, One, Pids}, Answer) ->
                            [VHost, Name, map_get(One, Numbers), if is_list(Pids) -> length(Pids); true -> 0 end | Answer] end,
                        lists:zip3(lists:map(fun amqqueue:get_name/1, Lasting), ShapeOfEach, Mirrors(Lasting)), Answers),
Bindings = Or(null, fun() ->
    true = Detailed andalso Serves,
    Routes = [element(2, lists:unzip3(ets:tab2list(Table))) || not Khepri, Table <- [rabbit_durable_route, rabbit_semi_durable_route]],
    lists:flatmap(fun({binding, {_, _, _, X}, Key, {_, VHost, queue, Name}, Arguments}) -> [[VHost, Name, X, Pack({Key, Arguments})]];
                     (_) -> [] end, lists:usort(lists:append([rabbit_binding:list_explicit() | Routes]))) end),
Define = fun Define(X, Seen) ->
    [_, Name | Fields] = tuple_to_list(X),
    {lists:sublist(Fields, 5),
     [{B, Define(From, [Name | Seen])} || lists:nth(3, Fields), not lists:member(Name, Seen),
         B <- rabbit_binding:list_for_destination(Name), {ok, From} <- [rabbit_exchange:lookup(element(2, B))]]} end,
Exchanges = lists:map(fun(X) -> {_, VHost, _, Name} = element(2, X), [VHost, Name, Pack(Define(X, []))] end,
                      if is_list(Bindings) -> rabbit_exchange:list(); true -> [] end),
Down = maps:from_list([{N, VHost} || Detailed, Serves, N <- Nodes, [VHost | _] <- [Call(N, rabbit_vhost_sup_sup, check, [])]]),
io:put_chars([10, "census:", base64:encode(iolist_to_binary(rabbit_json:encode(#{
    groups => [G || Khepri, G <- Group(metadata, rabbitmq_metadata)] ++ Group(coordinator, rabbit_stream_coordinator)
              ++ [G#{name => Name} || Name <- Services, G <- Group(service, Name)]
              ++ lists:flatmap(Queue, if Deep -> Queues; true -> Replicated end),
    details => Details, shapes => lists:map(Describe, Shapes), exchanges => Exchanges,
    bindings => Bindings, down_vhosts => Down, members => [N || Detailed, Serves, N <- Or(Nodes, fun() -> Cluster(fun rabbit_nodes:list_members/0, all) end)],
    has_delayed => Detailed andalso Serves andalso Or(false, fun() -> lists:keymember('x-delayed-message', 3, rabbit_exchange:list()) end),
    has_queues => Serves, unsynced => Unsynced, missing => Missing,
    can_force => CanForce}))), 10]).
