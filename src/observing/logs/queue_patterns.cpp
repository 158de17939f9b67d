#include "logs/pattern.hpp"
#include "logs/words.hpp"

#include "base/units.hpp"

#include <array>
#include <limits>

namespace rmqha::logs {
namespace {

/// Also of "operation queue.declare caused a channel exception not_found: home node 'X' of durable queue 'q' in vhost
/// '/' is down or inaccessible".
bool take_queue(Message const& message, Event& event)
{
    event.subject = queue_label(message.line);
    return !event.subject.empty();
}

/// "Consumer 'x' on channel 1 and queue 'q' in vhost '/' has timed out waiting for a consumer acknowledgement of a
/// delivery with delivery tag = 1. Timeout used: 1800000 ms.", in 4.3 of two lines; up to 3.11 without the queue.
bool take_timeout(Message const& message, Event& event)
{
    event.subject = queue_label(message.line);
    if (event.subject.empty()) {
        event.subject = "a queue, by consumer " + std::string(between(message.line, "Consumer ", " on channel"));
    }
    auto const number = between(message.from, "Timeout used: ", " ");
    auto const milliseconds = base::parse_integer(number, 0, std::numeric_limits<std::int32_t>::max());
    event.detail = milliseconds ? base::format_duration(base::milliseconds(*milliseconds)) : "consumer_timeout";
    return true;
}

/// A new queue elects its first leader in term 1.
bool take_election(Message const& message, Event& event)
{
    auto const term = between(message.line, "leader in term: ", " ");
    return term != "1" && take_queue(message, event);
}

constexpr std::array k_queue_patterns{
    Pattern{"queue '", "candidate -> leader in term", Kind::queue_elected, take_election},
    Pattern{"rabbit_stream_coordinator: ", "candidate -> leader in term", Kind::coordinator_elected},
    Pattern{"RabbitMQ metadata store: ", "candidate -> leader in term", Kind::store_elected},
    Pattern{"Consumer ", " has timed out waiting for ", Kind::consumer_timeout, take_timeout},
    Pattern{"", "metadata store operation timed out", Kind::store_stuck},
    Pattern{"", "because the operation timed out", Kind::store_stuck}, // exchanges, bindings
    Pattern{"Mirrored queue '", ": Promoting ", Kind::mirror_promoted, take_queue},
    Pattern{"Mirrored queue '", ": Stopping all nodes on master shutdown", Kind::mirrors_stopped, take_queue},
    Pattern{"operation ", "is down or inaccessible", Kind::queue_unreachable, take_queue},
    Pattern{"operation ", "process is stopped by supervisor", Kind::queue_unreachable, take_queue},
};

} // namespace

std::span<Pattern const> queue_patterns()
{
    return k_queue_patterns;
}

} // namespace rmqha::logs
