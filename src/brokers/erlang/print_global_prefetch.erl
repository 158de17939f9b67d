%% Prints "COUNT NAME" for each channel.
[io:format("~b ~ts~n", [G, N]) || [{_, G}, {_, N}] <- rabbit_channel:info_all([global_prefetch_count, name])], ok.
