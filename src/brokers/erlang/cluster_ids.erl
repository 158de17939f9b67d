%% Prints "id: NODE ID" for the node and each of its peers.
[io:format("~nid: ~s ~s~n", [N, Id]) || N <- [node() | nodes()],
    Id <- [rpc:call(N, rabbit_runtime_parameters, value_global, [internal_cluster_id], 5000)], not is_tuple(Id)], ok.
