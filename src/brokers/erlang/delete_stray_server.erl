%% Deletes the Raft server of the quorum queue _2 in vhost _1 on the node _3, unless it is a member.
%% from 3.9: ra:force_delete_server/2
%% to 3.8: ra:force_delete_server/1
-include("ra_systems.hrl").
{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(_1, queue, _2)), {Name, _} = Leader = amqqueue:get_pid(Q),
Id = {Name, binary_to_atom(_3, utf8)}, {ok, Members, _} = ra:members(Leader),
lists:member(Id, Members) orelse if HasSystems -> ra:force_delete_server(quorum_queues, Id); true -> ra:force_delete_server(Id) end.
