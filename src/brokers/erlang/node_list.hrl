%% The nodes in a value that erlang::list() has made.
NodeList = fun(Text) -> [binary_to_atom(N, utf8) || N <- binary:split(Text, <<",">>, [global, trim_all])] end,
