#include "cmd/queue/arguments.hpp"

#include "cmd/cli/options.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "messaging/header.hpp"
#include "policy/key.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

namespace {

constexpr unsigned k_classic = 1;
constexpr unsigned k_quorum = 2;
constexpr unsigned k_stream = 4;
constexpr unsigned k_queues = k_classic | k_quorum;

unsigned bit_of(std::string const& type)
{
    return type == "classic" ? k_classic : type == "quorum" ? k_quorum : k_stream;
}

/// "quorum queues and streams"
std::string kinds(unsigned types)
{
    std::vector<std::string> words;
    if ((types & k_classic) != 0) {
        words.emplace_back("classic queues");
    }
    if ((types & k_quorum) != 0) {
        words.emplace_back("quorum queues");
    }
    if ((types & k_stream) != 0) {
        words.emplace_back("streams");
    }
    return fmt::format("{}", fmt::join(words, " and "));
}

/// Puts together what was given, and refuses what the type does not have: before RabbitMQ 4, brokers take some of it
/// and make nothing of it.
class Collector {
public:
    explicit Collector(std::string const& type) : m_type(type) {}

    void add(char const* flag, unsigned types, char const* name, amqp::Value value)
    {
        if ((types & bit_of(m_type)) == 0) {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{}: only valid for {}, not for a {}", flag, kinds(types), noun_of(m_type)),
                              "Omit it, or choose another --type.");
        }
        put({name, std::move(value)});
    }
    template <typename Number>
    void add(char const* flag, unsigned types, char const* name, std::optional<Number> const& value)
    {
        if (value) {
            add(flag, types, name, amqp::Value{static_cast<std::int64_t>(*value)});
        }
    }
    void add(char const* flag, unsigned types, char const* name, std::optional<base::milliseconds> const& value)
    {
        if (value) {
            add(flag, types, name, amqp::Value{std::int64_t{value->count()}});
        }
    }
    void add(char const* flag, unsigned types, char const* name, std::string const& value)
    {
        if (!value.empty()) {
            add(flag, types, name, amqp::Value{value});
        }
    }
    void put(amqp::Field field)
    {
        if (std::ranges::find(m_table, field.name, &amqp::Field::name) != m_table.end()) {
            throw base::Error(base::ExitCode::usage, fmt::format("argument \"{}\" is given twice", field.name),
                              "Set it either by its option or by --argument.");
        }
        m_table.push_back(std::move(field));
    }

    amqp::Table table() && { return std::move(m_table); }

private:
    std::string m_type;
    amqp::Table m_table;
};

/// The broker takes text for some of its numbers, and then ignores the argument.
amqp::Field parse_argument(std::string const& text)
{
    auto const name = text.substr(0, text.find('='));
    auto const* const key = name.starts_with("x-") ? policy::find_key(std::string_view(name).substr(2)) : nullptr;
    using policy::ValueKind;
    bool const is_number = name == "x-stream-initial-offset" ||
                           (key != nullptr && (key->kind == ValueKind::whole || key->kind == ValueKind::count ||
                                               key->kind == ValueKind::amount));
    if (!is_number || name == text) {
        return messaging::parse_header(text);
    }
    auto const value = text.substr(name.size() + 1);
    auto const number = base::parse_integer(value, INT64_MIN, INT64_MAX);
    if (!number) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format(R"(--argument {}: "{}" is not a whole number)", name, value),
                          "Give times in milliseconds, and sizes in bytes.");
    }
    return {name, amqp::Value{*number}};
}

} // namespace

std::string noun_of(std::string const& type)
{
    return type == "stream" ? type : type + " queue";
}

amqp::Table table_of(QueueArguments const& arguments)
{
    auto const& a = arguments;
    Collector collector(a.type);
    collector.put({"x-queue-type", {a.type}});
    collector.add("--group-size", k_quorum | k_stream,
                  a.type == "stream" ? "x-initial-cluster-size" : "x-quorum-initial-group-size", a.group_size);
    collector.add("--leader-locator", k_quorum | k_stream, "x-queue-leader-locator", a.leader_locator);
    collector.add("--delivery-limit", k_quorum, "x-delivery-limit", a.delivery_limit);
    collector.add("--max-length", k_queues, "x-max-length", a.max_length);
    collector.add("--max-length-bytes", k_queues | k_stream, "x-max-length-bytes", a.max_length_bytes);
    collector.add("--overflow", a.overflow == "reject-publish-dlx" ? k_classic : k_queues, "x-overflow", a.overflow);
    collector.add("--message-ttl", k_queues, "x-message-ttl", a.message_ttl);
    collector.add("--expires", k_queues, "x-expires", a.expires);
    if (a.dead_letter_exchange) {
        collector.add("--dead-letter-exchange", k_queues, "x-dead-letter-exchange",
                      amqp::Value{*a.dead_letter_exchange});
    }
    collector.add("--dead-letter-routing-key", k_queues, "x-dead-letter-routing-key", a.dead_letter_routing_key);
    collector.add("--dead-letter-strategy", k_quorum, "x-dead-letter-strategy", a.dead_letter_strategy);
    collector.add("--max-priority", k_classic, "x-max-priority", a.max_priority);
    collector.add("--segment-size", k_stream, "x-stream-max-segment-size-bytes", a.segment_size);
    if (a.max_age) {
        auto const seconds = std::chrono::ceil<std::chrono::seconds>(*a.max_age).count();
        collector.add("--max-age", k_stream, "x-max-age", amqp::Value{fmt::format("{}s", seconds)});
    }
    if (a.single_active_consumer) {
        collector.add("--single-active-consumer", k_queues, "x-single-active-consumer", amqp::Value{true});
    }
    for (auto const& other : a.others) {
        collector.put(parse_argument(other));
    }
    return std::move(collector).table();
}

void add_queue_arguments(Command sub, QueueArguments& a)
{
    sub.add_choice("--type", a.type, {"quorum", "classic", "stream"},
                   "queue type (default quorum, which is replicated)");
    sub.add_number("--group-size", a.group_size, {.low = 1, .high = 99},
                   "initial members of a quorum queue or stream (default: set by the broker, usually 3)");
    sub.add_choice("--leader-locator", a.leader_locator, {"client-local", "balanced"},
                   "where to place the leader: on the connected node (default), or on the node with the fewest");
    sub.add_number("--delivery-limit", a.delivery_limit, {.low = 0},
                   "delivery limit of a quorum queue, after which a message is dead-lettered or dropped");
    sub.add_number("--max-length", a.max_length, {.low = 0}, "maximum number of messages");
    sub.add_size("--max-length-bytes", a.max_length_bytes, "maximum total size of message bodies");
    sub.add_choice("--overflow", a.overflow, {"drop-head", "reject-publish", "reject-publish-dlx"},
                   "what to do at the limit: drop the oldest message (default), or refuse new ones");
    sub.add_duration("--message-ttl", a.message_ttl, "message TTL");
    sub.add_duration("--expires", a.expires, "delete the queue after this long without use");
    sub.add_text("--dead-letter-exchange", a.dead_letter_exchange, "NAME",
                 R"(exchange for rejected, expired and surplus messages; "" is the default exchange)");
    sub.add_text("--dead-letter-routing-key", a.dead_letter_routing_key, "KEY",
                 "routing key for dead letters instead of their own");
    sub.add_choice("--dead-letter-strategy", a.dead_letter_strategy, {"at-most-once", "at-least-once"},
                   "for quorum queues: at-least-once keeps a dead letter until the target has confirmed it");
    sub.add_flag("--single-active-consumer", a.single_active_consumer, "deliver to one consumer at a time");
    sub.add_number("--max-priority", a.max_priority, {.low = 1, .high = 255},
                   "highest message priority of a classic queue");
    sub.add_duration("--max-age", a.max_age, "how long a stream keeps messages");
    sub.add_size("--segment-size", a.segment_size, "size of a stream's segment files; a stream drops whole segments");
    sub.add_text("--argument", a.others, "ARGUMENT",
                 "any other argument, NAME=VALUE or NAME:TYPE=VALUE; repeat for more");
}

} // namespace rmqha::cmd
