%% Sets the option extra_bcc of queues. The values are in Base64, after a comma: vhost, prefix, suffix, and QUEUE or
%% QUEUE:LINK_NAME between commas. Returns how many queues are not as they should be. An option that is somebody else's
%% stays.
%% Releases: from 3.13
[Vhost, Prefix, Suffix] = [base64:decode(binary:part(A, 1, byte_size(A) - 1)) || A <- [_1, _2, _3]],
Names = [[base64:decode(N) || N <- binary:split(P, <<58>>)] || P <- binary:split(_4, <<44>>, [global, trim_all])],
Has = fun(Q) -> maps:with([extra_bcc], amqqueue:get_options(Q)) end,
Wanted = fun(Q) -> N = element(4, amqqueue:get_name(Q)),
    maps:from_list([{extra_bcc, <<Prefix/binary, (lists:last(P))/binary, Suffix/binary>>} || P <- Names, hd(P) =:= N]) end,
IsOurs = fun(Q) -> binary:longest_common_prefix([maps:get(extra_bcc, Has(Q), Prefix), Prefix]) =:= byte_size(Prefix) end,
Wrong = fun() -> [Q || Q <- rabbit_amqqueue:list(Vhost), Has(Q) =/= Wanted(Q), IsOurs(Q) or (map_size(Wanted(Q)) > 0)] end,
Set = fun(Q) -> amqqueue:set_options(Q, maps:merge(maps:remove(extra_bcc, amqqueue:get_options(Q)), Wanted(Q))) end,
[rabbit_amqqueue:update(amqqueue:get_name(Q), Set) || Q <- Wrong(), IsOurs(Q)],
length(Wrong()).
