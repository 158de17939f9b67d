%% A node that has left a cluster may still run its old member of the stream coordinator, which keeps a new one from
%% starting. It is deleted only if the coordinator's leader does not count it.
%% from 3.9: ra:force_delete_server/2
Name = rabbit_stream_coordinator, Own = {Name, node()},
case whereis(Name) /= undefined andalso ra:members([{Name, N} || N <- nodes()]) of
    {ok, Members, _} -> lists:member(Own, Members) orelse ra:force_delete_server(coordination, Own);
    _ -> ok end.
