%% Starts the node's member of the Raft group _1. One whose data is gone is removed, so that the broker adds a new one,
%% which it does twice a minute. Returns whether the node has a member.
%% Releases: from 3.12
Name = binary_to_atom(_1, utf8), Own = {Name, node()},
case ra_directory:uid_of(coordination, Name) of
    undefined -> ra:remove_member([{Name, N} || N <- nodes()], Own);
    _ -> ra:restart_server(coordination, Own) end,
Await = fun Await(Left) -> is_pid(whereis(Name)) orelse (Left > 0 andalso begin timer:sleep(1000), Await(Left - 1) end) end,
Await(35).
