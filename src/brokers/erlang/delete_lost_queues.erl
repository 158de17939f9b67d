%% Deletes queues that have no replica left. _1: JSON, [[vhost, name, survivors], ...].
-include("skip_queue.hrl").
-include("delete_queue.hrl").
lists:foreach(fun([VHost, Queue, _]) -> try
    case Lookup(VHost, Queue) of
        {ok, Q} -> Delete(Q);
        {error, not_found} -> ok end
    catch _:Why -> Skip(VHost, Queue, Why) end end, rabbit_json:decode(_1)).
