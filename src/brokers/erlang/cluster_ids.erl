%% Prints "id: NODE ID" for the node and each of its peers that knows one.
-include("cluster_id.hrl").
[io:format("~nid: ~s ~s~n", [N, Id]) || N <- [node() | nodes()], Id <- [ClusterId(N)], Id /= unknown], ok.
