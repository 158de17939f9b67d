#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rmqha::recover {

/// `rabbitmqctl eval` of these expressions, on one line. They see `arguments` as the binaries _1, _2 and so on. They
/// must have no comments, and no strings with blanks in a row. Pure.
std::vector<std::string> eval_command(std::string_view expressions, std::vector<std::string> const& arguments = {});

// Functions that several evaluations begin with.

/// One queue that fails must not hold up the others. The check after the last step names it, and the log says why.
inline constexpr std::string_view k_skip_queue = R"erl(
Skip = fun(VHost, Queue, Why) ->
    logger:error("rmqha: cannot recover queue '~ts' in vhost '~ts': ~tp", [Queue, VHost, Why]) end,
)erl";

/// With Mnesia, a stream that has had no writer since the node booted is only in the table of durable queues.
/// HasDb: RabbitMQ 3.12 or later, whose functions for queues differ from those before.
inline constexpr std::string_view k_look_up_queue = R"erl(
HasDb = erlang:function_exported(rabbit_amqqueue, lookup_durable_queue, 1),
Lookup = fun(VHost, Queue) -> Resource = rabbit_misc:r(VHost, queue, Queue),
    case rabbit_amqqueue:lookup(Resource) of
        {error, not_found} when HasDb -> rabbit_amqqueue:lookup_durable_queue(Resource);
        {error, not_found} -> hd([{ok, D} || D <- mnesia:dirty_read(rabbit_durable_queue, Resource)] ++ [{error, not_found}]);
        Found -> Found end end,
)erl";

/// For a queue whose replicas are all on nodes that are down. Needs k_look_up_queue.
inline constexpr std::string_view k_delete_queue = R"erl(
Delete = fun(Q) -> case amqqueue:get_type(Q) of
    rabbit_stream_queue -> rabbit_stream_coordinator:delete_stream(Q, <<"rmqha">>);
    _ when HasDb -> rabbit_amqqueue:internal_delete(Q, <<"rmqha">>);
    _ -> rabbit_amqqueue:internal_delete(amqqueue:get_name(Q), <<"rmqha">>) end end,
)erl";

} // namespace rmqha::recover
