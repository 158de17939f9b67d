%% Declares queues and their bindings again. _1: the node whose queues are deleted first, or "none". _2: JSON, with
%% [vhost, queue, definition] for a queue and [vhost, queue, exchange, its definition, key and arguments] for a binding.
%%
%% A queue without x-queue-type is classic, whatever its vhost's default has become. An auto-delete exchange goes with
%% its last binding.
%% from 3.13: rabbit_vhost:default_queue_type/1
-include("skip_queue.hrl").
-include("delete_queue.hrl").
Unpack = fun(Text) -> binary_to_term(base64:decode(Text)) end,
Homes = fun(Q) -> [atom_to_binary(N, utf8) || N <- case amqqueue:get_type_state(Q) of
    #{nodes := Nodes} when is_map(Nodes) -> maps:keys(Nodes);
    #{nodes := Nodes} -> Nodes;
    _ -> [node(amqqueue:get_pid(Q))] end] end,
Bind = fun Bind({B = {_, X, _, _, _}, {[Kind, Durable, AutoDelete, Internal, Arguments], Upstream}}) ->
    [begin rabbit_exchange:declare(X, Kind, Durable, AutoDelete, Internal, Arguments, <<"rmqha">>), lists:foreach(Bind, Upstream) end
     || rabbit_exchange:lookup(X) == {error, not_found}],
    ok = rabbit_binding:add(B, <<"rmqha">>) end,
Declare = fun(VHost, Queue, [Definition]) ->
    [Delete(Q) || {ok, Q} <- [Lookup(VHost, Queue)], Homes(Q) == [_1]],
    {AutoDelete, Arguments} = Unpack(Definition),
    Type = [{<<"x-queue-type">>, longstr, <<"classic">>} || not lists:keymember(<<"x-queue-type">>, 1, Arguments),
            lists:member(catch rabbit_vhost:default_queue_type(VHost), [<<"quorum">>, <<"stream">>, rabbit_quorum_queue, rabbit_stream_queue])],
    [{_, _} = rabbit_amqqueue:declare(rabbit_misc:r(VHost, queue, Queue), true, AutoDelete, Type ++ Arguments, none, <<"rmqha">>)
     || Lookup(VHost, Queue) == {error, not_found}];
  (VHost, Queue, [Exchange, Definition, Binding]) ->
    X = rabbit_misc:r(VHost, exchange, Exchange), {Key, Arguments} = Unpack(Binding),
    Bind({{binding, X, Key, rabbit_misc:r(VHost, queue, Queue), Arguments}, Unpack(Definition)}) end,
lists:foreach(fun([VHost, Queue | Rest]) ->
    try true = rabbit_vhost:exists(VHost), Declare(VHost, Queue, Rest) catch _:Why -> Skip(VHost, Queue, Why) end end,
    rabbit_json:decode(_2)).
