%% Prints the definitions in a file or a directory. _1: its path, in Base64.
-include("print_files.hrl").
D = unicode:characters_to_list(base64:decode(_1)),
[Show(definitions, F) || F <- case filelib:is_dir(D) of true -> Within(D); false -> [D] end, not filelib:is_dir(F)], ok.
