%% A queue that starts before the vhosts of the other nodes gets no mirrors there, and does not try again. It does when
%% the version of its policy has risen. The call to each queue returns when it has handled that.
%% Releases: to 3.13
Raise = fun(Q) -> amqqueue:set_policy_version(Q, amqqueue:get_policy_version(Q) + 1) end,
[begin try rabbit_amqqueue:update(amqqueue:get_name(Q), Raise)
       catch exit:{aborted, no_transaction} -> mnesia:sync_transaction(fun() -> rabbit_amqqueue:update(amqqueue:get_name(Q), Raise) end) end,
       rabbit_amqqueue:update_mirroring(Pid), catch gen_server2:call(Pid, {info, [name]}, 5000) end
 || Q <- rabbit_amqqueue:list(), Pid <- [amqqueue:get_pid(Q)], amqqueue:get_type(Q) == rabbit_classic_queue,
    {_, Wanted} <- [rabbit_mirror_queue_misc:suggested_queue_nodes(Q)], length(amqqueue:get_slave_pids(Q)) < length(Wanted)], ok.
