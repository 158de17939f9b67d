#pragma once

#include "messaging/consumer.hpp"
#include "topology/difference.hpp"
#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>

namespace rmqha::transfer {

/// How to read a queue and give messages back without harming it.
///
/// Before RabbitMQ 4.3 a quorum queue counts every message that is given back, and drops it at its delivery limit. The
/// counts cannot be seen without a delivery. So a low limit is an objection, and a run that has seen high counts
/// leaves a mark in rmqha's state, which is an objection to the next. Reading messages without keeping a copy is an
/// objection of its own, as any of them may be at the limit already.
class Browsing {
public:
    static constexpr auto k_key = "delivery-limit"; ///< of --accept
    static constexpr auto k_unsaved_key = "unsaved-messages";

    /// The messages of which a command keeps no copy.
    enum class Unsaved { unselected, all };

    /// `mark`: see mark_path().
    Browsing(QueueFacts facts, std::filesystem::path mark);

    /// Keeps an auto-delete queue alive, and gives messages back in the way that costs least.
    void configure(messaging::ConsumeOptions& options) const;

    /// Whether giving a message back may bring it nearer to a delivery limit.
    bool counts_returns() const;
    bool has_low_limit() const;
    bool is_marked() const;
    /// Why the queue should not be read.
    std::optional<topology::Difference> objection() const;
    /// Why it should not be read without keeping a copy of each message, however many it holds now.
    std::optional<topology::Difference> objection(Unsaved unsaved) const;
    /// What reading costs where there is no objection; nothing when it is free.
    std::optional<topology::Difference> cost() const;
    /// A message that was given back so often is close to the limit, or to the broker's default if that is not known.
    std::optional<std::int64_t> worn_at() const;

    /// A message that was given back so often does not survive the next time.
    std::optional<std::int64_t> dropped_at() const;

    /// After a run: the highest x-delivery-count of the messages that went back. Returns whether the queue is marked.
    bool record(std::int64_t most_returns) const;
    void clear_mark() const;

private:
    QueueFacts m_facts;
    std::filesystem::path m_mark;
};

/// The file that marks a queue of the vhost in force.
std::filesystem::path mark_path(config::Settings const& settings, std::string const& queue);

} // namespace rmqha::transfer
