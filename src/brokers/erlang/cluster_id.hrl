%% A node's cluster ID, or `unknown`. Its key is a binary from RabbitMQ 4.4 on, and an atom before.
ClusterId = fun(Node) -> hd([Id || Key <- [<<"internal_cluster_id">>, internal_cluster_id],
    Id <- [rpc:call(Node, rabbit_runtime_parameters, value_global, [Key], 5000)], is_binary(Id)] ++ [unknown]) end,
