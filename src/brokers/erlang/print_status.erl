%% Prints the node's boot state and, if it serves, what `rabbitmqctl cluster_status` says and its cluster ID. The answer
%% is JSON in Base64, as in census.erl.
%% to 4.2: rabbit_mnesia:status/0
%% from 3.12: rabbit_db_cluster:cli_cluster_status/0
-include("cluster_id.hrl").
Status = fun() ->
    Cluster = try rabbit_db_cluster:cli_cluster_status() catch error:undef -> rabbit_mnesia:status() end,
    Running = proplists:get_value(running_nodes, Cluster, []),
    Partitions = proplists:get_value(partitions, Cluster, []),
    Alarm = fun(N, {resource_limit, Resource, _}) -> [N, Resource]; (N, {{_, Resource, _}, _}) -> [N, Resource];
               (N, _) -> [N, file_descriptors] end,
    #{members => lists:append([Nodes || {_, Nodes} <- proplists:get_value(nodes, Cluster)]), running => Running,
      partitioned => Partitions /= [], partitioned_from => proplists:get_value(node(), Partitions, []),
      alarms => [Alarm(N, A) || N <- Running, All <- [rpc:call(N, rabbit, alarms, [], 10000)], is_list(All), A <- All],
      drained => [N || N <- Running, rpc:call(N, rabbit_maintenance, status_local_read, [N], 10000) == draining],
      version => list_to_binary(rabbit_misc:version()), erlang => list_to_binary(rabbit_misc:otp_release()),
      flags => maps:from_list([{proplists:get_value(name, F), proplists:get_value(state, F) == enabled} || F <- rabbit_ff_extra:cli_info()]),
      cluster_id => ClusterId(node())} end,
Answer = case rabbit:is_running() of true -> Status(); false -> #{boot_state => rabbit_boot_state:get()} end,
io:put_chars([10, "status:", base64:encode(iolist_to_binary(rabbit_json:encode(Answer))), 10]).
