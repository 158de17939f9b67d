%% Lets a startup probe pass that waits for all nodes of the cluster, until the next restart.
application:set_env(rabbit, cluster_formation,
                    [{target_cluster_size_hint, 1} | application:get_env(rabbit, cluster_formation, [])]).
