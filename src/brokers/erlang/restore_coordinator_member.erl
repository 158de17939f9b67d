%% The leader adds a member on each node that has none, once a minute or when told to. It never does while it still
%% counts the one that was lost with the node's data.
Name = rabbit_stream_coordinator, Own = {Name, node()}, Others = [{Name, N} || N <- nodes()],
case ra:restart_server(coordination, Own) of
    {error, Why} when Why == not_started; Why == name_not_registered -> ra:remove_member(Others, Own);
    _ -> ok end,
Await = fun Await(Left) ->
    {ok, Members, Leader} = ra:members(Others ++ [Own]),
    case lists:member(Own, Members) andalso is_pid(whereis(Name)) of
        false when Left > 0 ->
            ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster), timer:sleep(1000), Await(Left - 1);
        true -> ok end end,
Await(30).
