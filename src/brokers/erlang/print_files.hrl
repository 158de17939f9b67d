%% This runs in the node, which may read files that others may not. It prints lines of the form "KIND NAME CONTENT", the
%% last two in Base64.
Put = fun(K, N, B) -> io:format("~s ~s ~s~n", [K, base64:encode(unicode:characters_to_binary(N)), base64:encode(B)]) end,
Show = fun(K, F) -> case file:read_file(F) of
    {ok, B} -> Put(K, F, B);
    {error, R} -> Put(unreadable, F, file:format_error(R)) end end,
Within = fun(P) -> case filelib:is_dir(P) of
    true -> filelib:wildcard(filename:join(P, "*"));
    false -> filelib:wildcard(P) end end,
