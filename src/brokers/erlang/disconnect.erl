%% Cuts the node off from the list of nodes _1, or from all that are "connected". Neither side takes the other's cookie
%% any more; clients notice nothing of that. All peers go at once, or nearly: those who still see the node while others
%% do not act on that.
-include("node_list.hrl").
Peers = case _1 of <<"connected">> -> nodes(); _ -> NodeList(_1) end,
[erlang:set_cookie(N, wrong) || N <- Peers], [erlang:disconnect_node(N) || N <- Peers].
