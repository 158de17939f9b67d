#pragma once

#include "messaging/consumer.hpp"
#include "topology/difference.hpp"
#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>

namespace rmqha::topology {
class Counter;
}

namespace rmqha::transfer {

constexpr base::milliseconds k_stall_time{5'000}; ///< how long a reader waits for a message that it expects

/// How to read a queue and give messages back without harming it.
///
/// Before RabbitMQ 4.3 a quorum queue counts every message that is given back, and drops it at its delivery limit. The
/// counts cannot be seen without a delivery. So a low limit is an objection, and a run that has seen high counts
/// leaves a mark in rmqha's state, which is an objection to the next. What is dropped all the same is in
/// a SafetyCopy.
class Browsing {
public:
    static constexpr auto k_key = "delivery-limit"; ///< of --accept
    static constexpr auto k_delay_key = "delayed-retry";

    /// `mark`: see mark_path().
    Browsing(QueueFacts facts, std::filesystem::path mark);

    /// Keeps an auto-delete queue alive, and gives messages back in the way that costs least.
    void configure(messaging::ConsumeOptions& options) const;

    /// Whether giving a message back may bring it nearer to a delivery limit.
    bool counts_returns() const;
    bool has_low_limit() const;
    bool is_marked() const;
    /// All that speaks against giving messages back: the delivery limit (k_key), and from RabbitMQ 4.3 on that the
    /// queue withholds them (k_delay_key; a note if that is for seconds).
    std::vector<topology::Difference> objections() const;
    /// What reading costs where the delivery limit is no objection; nothing when it is free.
    std::optional<topology::Difference> cost() const;
    /// A message that was given back so often is close to the limit, or to the broker's default if that is not known.
    std::optional<std::int64_t> worn_at() const;

    /// A message that was given back so often does not survive the next time.
    std::optional<std::int64_t> dropped_at() const;
    /// The same if the connection is lost, which counts on every release; 0 if the limit is not known.
    std::optional<std::int64_t> at_risk_from() const;

    /// After a run: the highest x-delivery-count of the messages that went back. Returns whether the queue is marked.
    bool record(std::int64_t most_returns) const;
    void clear_mark() const;

private:
    std::optional<topology::Difference> limit() const;
    std::optional<topology::Difference> delay() const;

    QueueFacts m_facts;
    std::filesystem::path m_mark;
};

/// The file that marks a queue of the vhost in force.
std::filesystem::path mark_path(config::Settings const& settings, std::string const& queue);

/// The mark goes with the messages of a queue that was deleted or purged. A purge leaves those that consumers hold.
void clear_mark_after_removal(session::Session& session, topology::Counter& counter, std::string const& queue,
                              bool purged);

} // namespace rmqha::transfer
