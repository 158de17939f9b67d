#pragma once

#include "transfer/misreading.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::transfer {

struct MatchCount {
    std::optional<std::uint64_t> matching{};
    std::uint64_t read = 0;
    std::string why_unknown{};
};
/// "5 of 10 messages match", or why that is not known. Pure.
std::string matches_text(MatchCount const& count);

/// Shows what a selection would take, before a command acts on it: reads queues, and gives all messages back.
class MatchCounter {
public:
    struct Options {
        std::string command; ///< for the names of connections
        Selection selection;
        std::vector<Misreading> misreadings{};
        std::set<std::string> accepted{}; ///< keys of differences
        std::string origin_header{};
    };
    static constexpr std::uint64_t k_most_previewed = 100'000; ///< messages of a queue

    MatchCounter(session::Session& session, Options options);

    /// For a dry run: reads the queue only if that costs its messages and its consumers nothing.
    MatchCount preview(std::string const& queue);
    /// Throws as Scan::run(), and Error(partial) if the queue has dropped messages at its delivery limit.
    MatchCount count(std::string const& queue);

    /// Whether a command that removes messages must count first.
    bool needs_count() const;
    /// Throws Error(no) if no message that was read has a value that looks like syntax, and the selection takes
    /// messages that the probable reading does not.
    void refuse_misreading() const;

private:
    struct Evidence {
        bool has_literal_value = false;
        std::uint64_t unintended = 0;
    };

    session::Session& m_session;
    Options m_options;
    std::vector<Evidence> m_evidence; ///< for each misreading
};

} // namespace rmqha::transfer
