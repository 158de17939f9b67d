%% The number of the node's connections of the stream protocol.
%% Releases: from 3.12
length([P || P <- rabbit_networking:local_non_amqp_connections(),
             element(1, proc_lib:translate_initial_call(P)) =:= rabbit_stream_reader]).
