%% Whether the node has booted with the file _1 as it is, and how it handles partitions. In a root of its own, it sees
%% the file under another path.
Start = erlang:convert_time_unit(erlang:system_info(start_time) + erlang:time_offset(), native, second),
Name = unicode:characters_to_list(filename:basename(_1)),
Read = [element(6, Info) =< Start || F <- rabbit_config:config_files(), filename:basename(F) == Name,
                                     {ok, Info} <- [file:read_file_info(F, [{time, posix}])]],
io:format("~p ~0p~n", [Read == [true], application:get_env(rabbit, cluster_partition_handling, none)]).
