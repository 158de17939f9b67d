%% For a queue whose replicas are all on nodes that are down.
%% from 3.9: rabbit_stream_coordinator:delete_stream/2
-include("look_up_queue.hrl").
Delete = fun(Q) -> case amqqueue:get_type(Q) of
    rabbit_stream_queue -> rabbit_stream_coordinator:delete_stream(Q, <<"rmqha">>);
    _ when HasDb -> rabbit_amqqueue:internal_delete(Q, <<"rmqha">>);
    _ -> rabbit_amqqueue:internal_delete(amqqueue:get_name(Q), <<"rmqha">>) end end,
