%% Prints whether the node is in maintenance mode, its connections, and how many of those use the stream protocol. Before
%% RabbitMQ 3.12, it does not count these.
%% from 3.12: rabbit_networking:local_non_amqp_connections/0
Status = rabbit:status(),
Streams = try length([P || P <- rabbit_networking:local_non_amqp_connections(),
                           element(1, proc_lib:translate_initial_call(P)) =:= rabbit_stream_reader]) catch _:_ -> 0 end,
io:format("~ndrained: ~p ~p ~b~n", [proplists:get_value(is_under_maintenance, Status),
                                    proplists:get_value(connection_count, proplists:get_value(totals, Status, [])), Streams]).
