%% Prints the node's configuration files and its enabled plugins.
-include("print_files.hrl").
C = rabbit_prelaunch:get_context(), M = maps:get(main_config_file, C),
More = case maps:get(additional_config_files, C, undefined) of undefined -> []; A -> Within(A) end,
[Show(conf, F) || F <- [M, M ++ ".conf", M ++ ".config", maps:get(advanced_config_file, C) | More], filelib:is_regular(F)],
[Put(plugin, atom_to_list(P), "") || P <- rabbit_plugins:read_enabled(maps:get(enabled_plugins_file, C))], ok.
