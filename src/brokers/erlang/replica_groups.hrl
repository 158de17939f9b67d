%% The first half of census.erl: the members of each Raft group and stream, and the unsynchronised mirrors.
%%
%% Uses only local state, so that it answers without a majority too. Ra leaves a row in ra_state when a member dies. A
%% stream's replica is out of sync by the rule of `rabbitmq-streams add_replica`: 10 s behind the writer.
%%
%% Holders: the record of a quorum queue can lack a node that has its data. The leader of a queue of the same name, on
%% nodes that came back empty, writes its own members into it once both share a metadata store.
Or = fun(Default, F) -> try F() catch _:_ -> Default end end,
Cluster = fun(New, Old) -> try New() catch error:undef -> rabbit_mnesia:cluster_nodes(Old) end end,
Nodes = case _1 of <<"running">> -> Cluster(fun rabbit_nodes:list_running/0, running);
                   _ -> [binary_to_atom(N, utf8) || N <- binary:split(_1, <<",">>, [global])] end,
Deep = _2 == <<"positions">>, Detailed = _2 /= <<"states">>,
Call = fun(N, M, F, A) -> true = lists:member(N, Nodes), rpc:call(N, M, F, A, 5000) end,
Raft = maps:from_list([{N, Or(unknown, fun() ->
    Alive = maps:from_list([{Name, true} || Name <- Call(N, erlang, registered, [])]),
    maps:from_list([{element(1, Row), Row} || Row <- Call(N, ets, tab2list, [ra_state]),
                                              maps:is_key(element(1, Row), Alive)]) end)} || N <- Nodes]),
Hosts = fun(Name) ->
    [N || {_, N} <- lists:sort([{element(2, maps:get(Name, Rows)) /= leader, N}
                                || {N, Rows} <- maps:to_list(Raft), is_map(Rows), maps:is_key(Name, Rows)])] end,
Position = fun(_, _) when not Deep -> #{}; (Name, N) -> Or(#{}, fun() ->
    {ok, All = #{log := #{last_written_index_term := {Index, Term}}, machine := Machine}, _} =
        ra:member_overview({Name, N}),
    #{term => Term, index => Index, pending => max(0, Index - maps:get(last_applied, All, Index)),
      messages => Or(null, fun() -> maps:get(num_messages, Machine) end)} end) end,
Member = fun(Name, N) -> case maps:get(N, Raft, unknown) of
    unknown -> #{node => N, state => unknown};
    #{Name := {_, follower, promotable}} -> (Position(Name, N))#{node => N, state => syncing};
    #{Name := Row} when not Deep -> #{node => N, state => element(2, Row)};
    #{Name := Row} -> (Position(Name, N))#{node => N, state => element(2, Row)};
    _ -> #{node => N, state => stopped,
           lost => Or(false, fun() -> Call(N, ra_directory, uid_of, [quorum_queues, Name]) == undefined end)} end end,
Group = fun(Kind, Name) ->
    [#{kind => Kind, members => Or([], fun() ->
         {ok, Ids, _} = ra:members({local, {Name, Host}}, 5000), [Member(Name, N) || {_, N} <- Ids] end)}
     || Host <- lists:sublist(Hosts(Name), 1)] end,
%% The other Raft groups of the broker and its plugins, where they can be forced.
CanForce = erlang:function_exported(ra_server_proc, force_shrink_members_to_current_member, 1),
Services = lists:usort([Name || CanForce, {N, #{}} <- maps:to_list(Raft),
                                Listed <- [Call(N, ra_directory, list_registered, [coordination])], is_list(Listed),
                                {Name, _} <- Listed]) -- [rabbitmq_metadata, rabbit_stream_coordinator],
Coordinators = Hosts(rabbit_stream_coordinator),
Tail = fun(Stream, N) -> Or(#{}, fun() ->
    true = Deep orelse (Detailed andalso N == maps:get(leader_node, Stream)),
    case Call(N, rabbit_stream_coordinator, log_overview, [Stream]) of
        {empty, _} -> #{term => 0, index => 0, messages => 0};
        {{First, Last}, Epochs} ->
            #{term => element(1, lists:last(Epochs)), index => Last, messages => Last - First + 1} end end) end,
Replicas = fun(Stream = #{name := Id, nodes := Homes}) ->
    Roles = Or(#{}, fun() ->
        {ok, Known} = Call(hd(Coordinators), rabbit_stream_coordinator, members, [Id]),
        maps:filter(fun(N, {Pid, _}) -> Or(false, fun() -> Call(N, erlang, is_process_alive, [Pid]) end) == true end,
                    Known) end),
    Times = Or(#{}, fun() ->
        [Writer] = [Pid || {Pid, writer} <- maps:values(Roles)],
        maps:map(fun(_, {_, Time}) -> Time end, osiris_writer:query_replication_state(Writer)) end),
    Newest = lists:max([0 | maps:values(Times)]),
    [(Tail(Stream, N))#{node => N, state => case {maps:get(N, Raft, unknown), Roles, Times} of
         {unknown, _, _} -> unknown;
         {_, #{N := {_, writer}}, _} -> leader;
         {_, #{N := _}, #{N := Time}} when Newest - Time > 10000 -> syncing;
         {_, #{N := _}, _} -> follower;
         _ -> stopped end} || N <- Homes] end,
Holders = fun(_, Listed) when not Deep -> Listed; (Name, Listed) ->
    Listed ++ [N || Listed -- Nodes == Listed, N <- Nodes,
                    case Call(N, ra_directory, uid_of, [quorum_queues, Name]) of
                        undefined -> false; {badrpc, {'EXIT', {undef, _}}} -> false; _ -> true end] end,
Size = fun(Q, Key) -> case lists:keyfind(Key, 1, amqqueue:get_arguments(Q)) of
    {_, _, Count} when is_integer(Count), Count > 0 -> Count; _ -> null end end,
Queue = fun(Q) ->
    {resource, VHost, _, Name} = amqqueue:get_name(Q),
    Shape = case {amqqueue:get_type(Q), amqqueue:get_pid(Q), amqqueue:get_type_state(Q)} of
        {rabbit_quorum_queue, {Ra, _}, #{nodes := Homes}} ->
            [#{kind => quorum, size => Size(Q, <<"x-quorum-initial-group-size">>),
               members => [Member(Ra, N) || N <- Holders(Ra, if is_map(Homes) -> maps:keys(Homes); true -> Homes end)]}];
        {rabbit_stream_queue, _, Stream} ->
            [#{kind => stream, size => Size(Q, <<"x-initial-cluster-size">>), members => Replicas(Stream)}];
        {_, Pid, _} when Deep, is_pid(Pid) -> [#{kind => classic, members => [#{node => node(Pid), state => unknown}]}];
        _ -> [] end,
    [Fields#{vhost => VHost, name => Name} || Fields <- Shape] end,
Serves = rabbit:is_running(),
Found = if Serves -> rabbit_amqqueue:list(); true -> [] end ++
    if Serves, Detailed -> try rabbit_amqqueue:list_durable() catch error:undef -> ets:tab2list(rabbit_durable_queue) end; true -> [] end,
{_, Queues} = lists:unzip(lists:ukeysort(1, lists:zip(lists:map(fun amqqueue:get_name/1, Found), Found))),
{Classic, Replicated} = lists:partition(fun amqqueue:is_classic/1, Queues),
Length = fun(Q) -> Or(#{}, fun() ->
    maps:from_list(rpc:call(node(), rabbit_amqqueue, info, [Q, [messages, message_bytes]], 500)) end) end,
Mirrors = fun(Qs) -> Or(lists:duplicate(length(Qs), []), fun() -> lists:map(fun amqqueue:get_slave_pids/1, Qs) end) end,
Unsynced = [(Length(Q))#{vhost => VHost, name => Name, synced => Synced /= []}
            || not Deep, {Q, Pids = [_ | _]} <- lists:zip(Classic, Mirrors(Classic)),
               Synced <- [amqqueue:get_sync_slave_pids(Q)], Pids -- Synced /= [], {_, VHost, _, Name} <- [amqqueue:get_name(Q)]],
Khepri = Or(false, fun() -> rabbit_feature_flags:is_enabled(khepri_db, non_blocking) == true end),
Missing = [iolist_to_binary(io_lib:format("~s:~s", [M, F])) || {M, F, A} <- [
    {ra, add_member, 2}, {ra, remove_member, 2}, {ra, pipeline_command, 4}, {amqqueue, set_type_state, 2},
    {rabbit_amqqueue, update, 2}, {rabbit_amqqueue, internal_delete, 2}, {rabbit_quorum_queue, shrink_all, 1},
    {rabbit_stream_coordinator, stream_overview, 1}, {rabbit_stream_coordinator, delete_stream, 2}],
    _ <- [code:ensure_loaded(M)], not erlang:function_exported(M, F, A)],
