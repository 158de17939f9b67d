%% Synchronises the mirrors of the queues that have at most _1 messages and _2 bytes. One call for all queues, since the
%% tool takes a second to start. One that fails does not hold up the others.
%% Releases: to 3.13
case [{amqqueue:get_name(Q), Result}
      || Q <- rabbit_amqqueue:list(),
         Mirrors = [_ | _] <- [amqqueue:get_slave_pids(Q)], Mirrors -- amqqueue:get_sync_slave_pids(Q) /= [],
         [{_, Count}, {_, Bytes}] <- [catch rabbit_amqqueue:info(Q, [messages, message_bytes])],
         Count =< binary_to_integer(_1), Bytes =< binary_to_integer(_2),
         Result <- [catch rabbit_amqqueue:sync_mirrors(amqqueue:get_pid(Q))], Result /= ok] of
    [] -> ok;
    [First | _] -> error(First) end.
