%% Closes the node's client connections. The first releases of 3.8 have connections_local().
%% to 3.8: rabbit_networking:connections_local/0
[rabbit_networking:close_connection(P, "rmqha failover drill")
 || P <- case erlang:function_exported(rabbit_networking, local_connections, 0) of
        true -> rabbit_networking:local_connections();
        false -> rabbit_networking:connections_local() end].
