%% With Mnesia, a stream that has had no writer since the node booted is only in the table of durable queues. HasDb:
%% RabbitMQ 3.12 or later, whose functions for queues differ from those before.
%% from 3.12: rabbit_amqqueue:lookup_durable_queue/1
HasDb = erlang:function_exported(rabbit_amqqueue, lookup_durable_queue, 1),
Lookup = fun(VHost, Queue) -> Resource = rabbit_misc:r(VHost, queue, Queue),
    case rabbit_amqqueue:lookup(Resource) of
        {error, not_found} when HasDb -> rabbit_amqqueue:lookup_durable_queue(Resource);
        {error, not_found} -> hd([{ok, D} || D <- mnesia:dirty_read(rabbit_durable_queue, Resource)] ++ [{error, not_found}]);
        Found -> Found end end,
