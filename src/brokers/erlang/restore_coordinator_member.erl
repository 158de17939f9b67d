%% The leader adds a member on each node that has none, once a minute or when told to. It never does while it still
%% counts the one that was lost with the node's data, or while the node runs a former member, which outlasts a reset.
%% That one is deleted, unless it may know a stream that the leader does not. Returns whether the node has a member.
%% Releases: from 3.9
Name = rabbit_stream_coordinator, Own = {Name, node()}, Others = [{Name, N} || N <- nodes()],
Knows = fun({_, Node}, Id) -> element(1, rpc:call(Node, rabbit_stream_coordinator, members, [Id])) == ok end,
DeleteFormer = fun(Leader) ->
    Answers = element(1, ra:members({local, Own})) == ok,
    case [rabbit_misc:rs(amqqueue:get_name(Q))
          || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_stream_queue,
             #{name := Id} <- [amqqueue:get_type_state(Q)], not Knows(Leader, Id), not Answers orelse Knows(Own, Id)] of
        [] -> ra:force_delete_server(coordination, Own);
        Streams ->
            logger:error("rmqha: this node's former member of the stream coordinator is not replaced, "
                         "because it may be the only one that knows ~ts", [lists:join(", ", Streams)]),
            kept end end,
Await = fun Await(Left) ->
    {ok, Members, Leader} = ra:members(Others ++ [Own]),
    case lists:member(Own, Members) andalso is_pid(whereis(Name)) of
        false when Left > 0 ->
            ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster), timer:sleep(1000), Await(Left - 1);
        IsMember -> IsMember end end,
Cleared = case ra:restart_server(coordination, Own) of
    {error, Why} when Why == not_started; Why == name_not_registered -> ra:remove_member(Others, Own);
    _ -> case ra:members(Others) of
        {ok, Counted, By} -> lists:member(Own, Counted) orelse DeleteFormer(By);
        _ -> ok end end,
Cleared /= kept andalso Await(30).
