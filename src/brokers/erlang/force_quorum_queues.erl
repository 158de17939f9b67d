%% Makes the survivors the only members of quorum queues. _1: JSON, [[vhost, name, survivors], ...].
-include("skip_queue.hrl").
-include("force_group.hrl").
lists:foreach(fun([VHost, Queue, Survivors]) -> try
    Id = rabbit_misc:r(VHost, queue, Queue), Nodes = [binary_to_atom(N, utf8) || N <- Survivors],
    {ok, Q} = rabbit_amqqueue:lookup(Id), {Name, _} = amqqueue:get_pid(Q),
    [rpc:call(N, ra, restart_server, [quorum_queues, {Name, N}])
     || N <- Nodes, rpc:call(N, erlang, whereis, [Name]) == undefined],
    Force(Name, Nodes),
    Uids = maps:from_list([{N, <<_/binary>> = rpc:call(N, ra_directory, uid_of, [quorum_queues, Name])} || N <- Nodes]),
    rabbit_amqqueue:update(Id, fun(Old) ->
        State = #{nodes := Were} = amqqueue:get_type_state(Old),
        amqqueue:set_type_state(amqqueue:set_pid(Old, {Name, hd(Nodes)}),
                                State#{nodes := if is_map(Were) -> Uids; true -> Nodes end}) end)
    catch _:Why -> Skip(VHost, Queue, Why) end end, rabbit_json:decode(_1)).
