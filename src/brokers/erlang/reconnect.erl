%% Ends what disconnect.erl has done, for the list of nodes _1.
-include("node_list.hrl").
Peers = NodeList(_1),
[erlang:set_cookie(N, erlang:get_cookie()) || N <- Peers], [net_kernel:connect_node(N) || N <- Peers].
