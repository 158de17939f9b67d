%% The node's uptime and its interval of statistics, both in milliseconds, and the cluster's ID.
-include("cluster_id.hrl").
{element(1, erlang:statistics(wall_clock)), application:get_env(rabbit, collect_statistics_interval, 5000), ClusterId(node())}.
