#pragma once

#include "base/advice.hpp"
#include "usage/facts.hpp"

namespace rmqha::usage {

/// Queues whose names differ only from a number or random word on, as those that clients declare and leave behind.
struct Family {
    std::string vhost;
    std::string prefix; ///< empty: the whole name is random
    std::uint64_t count = 0;
    std::uint64_t memory = 0; ///< bytes

    /// `queues "reply-*" in vhost "/"`.
    std::string title() const;
    base::Advice remedy() const;
};

/// Of the queues that seem to be left behind. Pure.
class Families {
public:
    /// Ignores a queue that may have consumers, or that needs none: a stream, or the session of an MQTT client.
    void add(Queue const& queue);
    /// The largest first.
    std::vector<Family> of_at_least(std::uint64_t count) const;

private:
    std::map<QueueKey, Family> m_families;
};

} // namespace rmqha::usage
