#pragma once

#include "base/advice.hpp"
#include "health/findings.hpp"

#include <string>
#include <vector>

/// Findings as pages list them: what has one cause, or one next step, is one entry. Pure.
namespace rmqha::health {

/// Points into the findings that it was made of.
struct DigestEntry {
    std::vector<Finding const*> findings{}; ///< the most urgent first
    std::vector<Object> objects{};          ///< theirs, each once
    bool is_folded = false;                 ///< resting queues of one role, which need not be named

    Finding const& first() const { return *findings.front(); }
    /// Those of the first object: "QUEUE-NO-CONSUMER, QUEUE-BACKLOG".
    std::string codes() const;
    /// One command for all objects if there is one; else that of the first, and it says so.
    base::Advice remedy() const;
};

/// In the order of the first finding of each. Of skipped findings only those that name a way to see more, unless
/// `skipped_too`.
std::vector<DigestEntry> digest_of(std::vector<Finding> const& findings, bool skipped_too);

/// Removes the entries after the first `most`, but keeps one of each code. Returns the removed ones.
std::vector<DigestEntry> cut_digest(std::vector<DigestEntry>& digest, std::size_t most);

/// "23 dead-letter queues", of a folded entry.
std::string role_text(DigestEntry const& entry);

/// "orders", "shop/orders"; the whole text of what is no queue.
std::string short_name(Object const& object);

} // namespace rmqha::health
