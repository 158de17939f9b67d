%% Deletes the Khepri store of a node that uses Mnesia, and fails on any other.
%% Releases: from 3.13
false = rabbit_feature_flags:is_enabled(khepri_db, non_blocking),
ok = ra:force_delete_server(coordination, {rabbitmq_metadata, node()}).
