%% The median of 11 calls for each pair in the list of nodes _1, in microseconds, or -1. The result begins with a -1, so
%% that Erlang never prints it as a string.
-include("node_list.hrl").
Nodes = NodeList(_1), Self = self(),
Probe = fun(A, B) -> {T, B} = rpc:call(A, timer, tc, [rpc, call, [B, erlang, node, [], 3000]], 6000), T end,
Median = fun(A, B) -> try lists:nth(6, lists:sort([Probe(A, B) || _ <- lists:seq(1, 11)])) catch _:_ -> -1 end end,
Pids = [spawn(fun() -> Self ! {self(), Median(A, B)} end) || A <- Nodes, B <- Nodes, A < B],
[-1 | [receive {P, M} -> M end || P <- Pids]].
