%% Deletes the replicas of streams on the list of nodes _1. _2: JSON, [[vhost, name, survivors], ...].
%%
%% A stream elects a writer when a majority of its replicas has reported its last offset, and each change of its
%% replicas begins an election. Two things keep that from ever ending, because the coordinator does not ask a stopped
%% writer a second time. So all lost replicas are deleted at once. And a survivor that is the stopped writer is elected
%% first, by reporting the lost replicas as empty.
%%
%% From RabbitMQ 4.4 on, a lost replica is parked until its node is back, and takes no report. So it is woken, and the
%% report follows at once with the log index that waking it will have. If another command comes between, it is repeated.
%% Releases: from 3.12
-include("node_list.hrl").
-include("skip_queue.hrl").
-include("look_up_queue.hrl").
Lost = NodeList(_1),
{ok, _, Leader} = ra:members([{rabbit_stream_coordinator, N} || N <- [node() | nodes()] -- Lost]),
Send = fun(Command) -> ra:pipeline_command(Leader, Command, no_correlation, normal) end,
Runs = fun({running, _, Pid}) -> rpc:call(node(Pid), erlang, is_process_alive, [Pid]) == true; (_) -> false end,
Report = fun
    Report(Id, Epoch, N, {stopping, Index}) ->
        Send({member_stopped, Id, #{node => N, index => Index, epoch => Epoch, tail => empty}});
    Report(Id, Epoch, N, {sleeping, nodeup}) ->
        {ok, #{log := #{last_index := Last}}, _} = ra:member_overview(Leader),
        Send({nodeup, N}), Report(Id, Epoch, N, {stopping, Last + 1});
    Report(_, _, _, _) -> ok end,
Shrink = fun Shrink(Id, Left) when Left > 0 ->
    {ok, #{epoch := Epoch, members := Members}} =
        rpc:call(element(2, Leader), rabbit_stream_coordinator, stream_overview, [Id]),
    Kept = maps:values(maps:without(Lost, Members)), Gone = maps:to_list(maps:with(Lost, Members)),
    case [State || Gone /= [], #{role := {writer, _}, state := State} <- Kept, not Runs(State)] of
        [] -> [Send({delete_replica, Id, #{node => N}}) || Kept /= [], {N, _} <- Gone];
        _ -> [Report(Id, Epoch, N, Current)
              || lists:all(fun(#{state := State}) -> element(1, State) == stopped end, Kept),
                 {N, #{current := Current}} <- Gone],
             timer:sleep(250), Shrink(Id, Left - 1) end end,
lists:foreach(fun([VHost, Stream, _]) -> try
    {ok, Q} = Lookup(VHost, Stream),
    Shrink(maps:get(name, amqqueue:get_type_state(Q)), 120)
    catch _:Why -> Skip(VHost, Stream, Why) end end, rabbit_json:decode(_2)).
