#pragma once

#include "base/advice.hpp"
#include "flow/diagnosis.hpp"
#include "flow/links.hpp"

#include <functional>

namespace rmqha::flow {

/// Sends GET requests to the management API at once; the results are in the order of the paths.
using Ask = std::function<std::vector<http::Result>(std::vector<std::string> const& paths)>;

/// What the health snapshot has already found out.
struct Cluster {
    Time time{};
    std::string version{};
    std::vector<management::Queue const*> queues{}; ///< with their lengths, where these are known
    std::vector<management::Policy> policies{};
    Addresses addresses{};
    /// Of all clients; the reason, if the broker collects no statistics or did not report them.
    management::Answer<management::ClientTotals> totals{};
    std::map<std::string, std::uint64_t> dropped{}; ///< see Facts
    bool has_alarm = false;
    std::set<std::string> short_of_disk{}; ///< nodes
    std::set<std::string> running{};
    std::string user{}; ///< who asks
    bool is_administrator = false;
    std::vector<std::string> login_failures{}; ///< of this user over AMQP, in the broker's words
    std::chrono::seconds counted_for = Facts{}.counted_for;
    std::chrono::seconds uptime = BacklogFacts{}.uptime; ///< see BacklogFacts
    /// Reads `dropped` if that is empty, which takes long on a large cluster. May be null.
    std::function<std::map<std::string, std::uint64_t>()> read_dropped{};
};

/// Each takes one request. Beyond this number, the trend of the least likely ones is not known.
inline constexpr std::size_t k_most_sampled_backlogs = 150;

struct Request {
    bool remembers = false; ///< the history goes on to a later collection
    /// Only these queues are examined, each of them in full. Empty: those of all queues that need it.
    std::function<bool(management::Queue const&)> focus{};
    bool with_publishers = false;                    ///< and the channels and exchanges of their vhosts
    double unroutable_max = 0;                       ///< per second: up to this, nobody asks who publishes them
    std::function<bool(base::milliseconds)> pause{}; ///< waits, unless the deadline is too near; may be null
    std::size_t most_backlogs = k_most_sampled_backlogs;
};

/// A fact that is missing.
struct Gap {
    enum class Kind {
        undecided,   ///< it takes more time, or a later collection
        unsupported, ///< this broker does not report it, or not to this user
        failed,      ///< a request went wrong
    };
    Kind kind = Kind::failed;
    codes::Fact fact = codes::Fact::flow;
    std::string reason{};
    base::Advice remedy{};
};

struct Report {
    Facts facts{};
    History history{};
    std::vector<Problem> problems{};
    std::vector<Gap> gaps{};
    std::vector<Note> notes{};
};

/// The cost of a collection does not grow with the cluster: beyond these numbers, queues take turns.
inline constexpr std::size_t k_most_examined_queues = 100;
inline constexpr std::size_t k_most_examined_channels = 200;

/// Asks about the queues and links that may have a problem, and diagnoses them. Throws what `ask` throws.
Report examine(Cluster const& cluster, History const& history, Thresholds const& thresholds, Request const& request,
               Ask const& ask);

} // namespace rmqha::flow
