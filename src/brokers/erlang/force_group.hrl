%% Makes the first node's member the only one, and then adds the other survivors' again: they catch up with it.
%% The stream coordinator of 3.12 can crash as it takes the lead, and come back with its old members: it shrinks again.
%% Releases: from 3.12
Retry = fun Retry(F, Left) -> try F() catch _:_ when Left > 0 -> timer:sleep(100), Retry(F, Left - 1) end end,
Force = fun(Name, [Best | Others]) ->
    Shrink = fun() -> ra_server_proc:force_shrink_members_to_current_member({Name, Best}) end,
    ok = Shrink(),
    Retry(fun() -> case ra:members({Name, Best}) of
        {ok, [_], _} -> ok; {timeout, _} -> Shrink(), error(no_leader) end end, 300),
    [Retry(fun() -> case ra:add_member({Name, Best}, {Name, N}) of
         {ok, _, _} -> ok; {error, already_member} -> ok end end, 300) || N <- Others],
    ok end,
