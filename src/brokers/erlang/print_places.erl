%% Prints "place KIND PATH" for where the node keeps its data, configuration and logs, and whether it is booting.
C = rabbit_prelaunch:get_context(),
[io:format("~nplace ~s ~ts~n", [K, V])
 || {K, V} <- [{data, maps:get(data_dir, C, maps:get(mnesia_dir, C, ""))}, {config, maps:get(main_config_file, C)},
               {more, maps:get(additional_config_files, C, "")}, {boots, atom_to_list(rabbit:is_booting())}]
              ++ [{log, L} || L <- rabbit:log_locations()],
    is_list(V)], ok.
