#pragma once

#include "base/advice.hpp"
#include "transfer/selection.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::transfer {

struct ScanTally;

struct MatchCount {
    std::optional<std::uint64_t> matching{};
    std::uint64_t read = 0;
    base::Advice why_unknown{};
};
/// "5 of 10 messages match", or why that is not known. Pure.
std::string matches_text(MatchCount const& count);

/// Shows what a selection would take, before a command acts on it: reads queues, and gives all messages back.
class MatchCounter {
public:
    static constexpr std::uint64_t k_most_previewed = 100'000; ///< messages of a stream

    struct Options {
        std::string command; ///< for the names of connections
        Selection selection;
        std::set<std::string> accepted{}; ///< keys of differences
        std::string origin_header{};
    };

    MatchCounter(session::Session& session, Options options);

    /// For a dry run: reads only a stream, since a queue would mark its messages as redelivered.
    MatchCount preview(std::string const& queue);
    /// Throws as Scan::run(), and Error(partial) if the queue has dropped messages at its delivery limit.
    MatchCount count(std::string const& queue);

    /// Throws Error(usage) if a condition negates a field that no message of these queues has: it would select them
    /// all. Reads up to the first message that has it, and throws as count() does.
    void require_negated_fields(std::vector<std::string> const& queues);

private:
    ScanTally scan(std::string const& queue, Selection const& selection, std::optional<std::uint64_t> most);

    session::Session& m_session;
    Options m_options;
};

} // namespace rmqha::transfer
