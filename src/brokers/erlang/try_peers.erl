%% Tries the way from this node to each in the list _1, as Erlang would go it, and prints "peer: NODE RESULT PORT ERROR".
%% Also prints "io: BYTES": what the node's process has read and written so far.
-include("node_list.hrl").
Self = self(),
Epmd = case init:get_argument(epmd_port) of {ok, [[Given] | _]} -> list_to_integer(Given); _ -> 4369 end,
Knock = fun(Address, Port) -> case gen_tcp:connect(Address, Port, [], 4000) of
    {ok, Socket} -> gen_tcp:close(Socket), {open, Port, none};
    {error, Why} -> {closed, Port, Why} end end,
Enter = fun(Address, Name) -> case Knock(Address, Epmd) of
    {open, _, _} -> case erl_epmd:port_please(Name, Address, 4000) of
        {port, Port, _} -> Knock(Address, Port);
        _ -> {unregistered, Epmd, none} end;
    Closed -> Closed end end,
Family = case init:get_argument(proto_dist) of {ok, [["inet6" ++ _] | _]} -> inet6; _ -> inet end,
Try = fun(Node) ->
    [Name, Host] = string:split(atom_to_list(Node), "@"),
    case inet:getaddr(Host, Family, 8000) of
        {ok, Address} -> Enter(Address, Name);
        {error, Why} -> {unresolved, 0, Why} end end,
Pids = [{Node, spawn(fun() -> Self ! {self(), catch Try(Node)} end)} || Node <- NodeList(_1)],
[receive {Pid, {Result, Port, Why}} -> io:format("~npeer: ~s ~s ~b ~0p~n", [Node, Result, Port, Why]); {Pid, _} -> ok end || {Node, Pid} <- Pids],
catch io:format("~nio: ~b~n", [(fun({ok, Text}) -> [_, Read, _, Written | _] = string:lexemes(Text, " \n"),
    binary_to_integer(Read) + binary_to_integer(Written) end)(file:read_file("/proc/self/io"))]), ok.
