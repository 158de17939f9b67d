%% What erl_call has the node _1 evaluate: the script _2, with the values in _3, each of which ends in a zero byte. Prints
%% what `rabbitmqctl eval` would, and then its exit status. erl_call itself would talk to any node of that short name.
_1 = atom_to_binary(node(), utf8),
{ok, Tokens, _} = erl_scan:string(binary_to_list(_2)), {ok, Script} = erl_parse:parse_exprs(Tokens),
{_, Values} = lists:foldl(fun(Value, {N, Bound}) -> {N + 1, erl_eval:add_binding(list_to_atom([$_ | integer_to_list(N)]), Value, Bound)} end,
                          {1, erl_eval:new_bindings()}, lists:droplast(binary:split(_3, <<0>>, [global]))),
try erl_eval:exprs(Script, Values) of {value, Result, _} -> io:format("~p~nrmqha-status:0", [Result])
catch _:Why -> io:format("~n~0P~nrmqha-status:70", [Why, 30]) end.
