%% The node's uptime and its interval of statistics, both in milliseconds, and the cluster's ID.
{element(1, erlang:statistics(wall_clock)), application:get_env(rabbit, collect_statistics_interval, 5000),
 catch rabbit_runtime_parameters:value_global(internal_cluster_id)}.
