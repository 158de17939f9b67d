%% One queue that fails must not hold up the others. The check after the last step names it, and the log says why.
Skip = fun(VHost, Queue, Why) ->
    logger:error("rmqha: cannot recover queue '~ts' in vhost '~ts': ~tp", [Queue, VHost, Why]) end,
