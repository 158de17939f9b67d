#include "logs/pattern.hpp"
#include "logs/words.hpp"

#include <array>

namespace rmqha::logs {
namespace {

bool take_node(Message const& message, Event& event)
{
    auto names = node_names(message.line, 1);
    event.subject = names.empty() ? "" : std::move(names.front());
    return !event.subject.empty();
}

/// "node 'X' up", "node 'X' down: net_tick_timeout"
bool take_link(Message const& message, Event& event)
{
    if (!take_node(message, event)) {
        return false;
    }
    event.detail = between(message.line, " down: ", "\n");
    event.kind = event.detail.empty() ? Kind::node_up : Kind::node_down;
    return !event.detail.empty() || message.line.ends_with(" up");
}

/// "rabbit on node 'X' up"
bool take_rabbit(Message const& message, Event& event)
{
    event.kind = message.line.ends_with(" down") ? Kind::rabbit_down : Kind::rabbit_up;
    return (event.kind == Kind::rabbit_down || message.line.ends_with(" up")) && take_node(message, event);
}

/// "Mnesia('A'): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, 'B'}"
bool take_partition(Message const& message, Event& event)
{
    auto names = node_names(message.line, 2);
    if (names.size() < 2) {
        return false;
    }
    event.subject = std::move(names[1]);
    bool const at_start = message.line.find("starting_partitioned_network") != std::string_view::npos;
    event.kind = at_start ? Kind::partition_at_start : Kind::partition;
    return true;
}

/// Followed by " * We saw DOWN from X" and " * We can still see Y which can see X"
bool take_partial(Message const& message, Event& event)
{
    auto names = node_names(message.from, 2);
    if (names.empty()) {
        return false;
    }
    event.subject = names[0];
    event.detail = names.size() > 1 ? "cannot be reached from here, but is still seen by " + names[1]
                                    : "cannot be reached from here only";
    return true;
}

bool take_partial_seen(Message const& message, Event& event)
{
    event.detail = "cannot be reached from another node, but is still seen here";
    return take_node(message, event);
}

bool take_partial_cut(Message const& message, Event& event)
{
    event.detail = "asked to be disconnected";
    return take_node(message, event);
}

/// "'global' at node A requested disconnect from node B in order to prevent overlapping partitions"
bool take_cut(Message const& message, Event& event)
{
    auto names = node_names(message.line, 2);
    if (names.size() < 2) {
        return false;
    }
    event.subject = std::move(names[1]);
    return true;
}

bool take_autoheal(Message const& message, Event& event)
{
    auto const& line = message.line;
    if (line.starts_with("Autoheal decision")) {
        auto const winner = node_names(between(message.from, "Winner:", "\n"), 1);
        auto const losers = node_names(between(message.from, "Losers:", "\n"));
        event.detail = "restart " + joined(losers) + (winner.empty() ? "" : ", winner " + winner.front());
        return !losers.empty();
    }
    if (line.find("we were selected to restart") != std::string_view::npos) {
        auto const winner = node_names(line, 1);
        event.kind = Kind::heal_restart;
        event.detail = winner.empty() ? "unknown" : winner.front();
        return true;
    }
    if (line.starts_with("Autoheal finished")) {
        event.kind = Kind::heal_end;
        return true;
    }
    event.kind = Kind::heal_abort;
    event.detail = first_words(between(line, "Autoheal: aborting - ", "\n"));
    if (event.detail.empty()) {
        event.detail = first_words(between(line, "Autoheal request denied: ", "\n"));
    }
    return !event.detail.empty();
}

/// Command-line tools come as 'rabbitmqcli-12-rabbit@host'; the node that looks for peers to join as a hidden node of
/// its own, from 4.0 on: 'rabbit-123-456@host', which is told as rabbit@host.
bool take_refused(Message const& message, Event& event)
{
    if (!take_node(message, event)) {
        return false;
    }
    auto const at = event.subject.find('@');
    if (event.subject.starts_with("rabbitmqcli") || event.subject.starts_with("rabbitmq-cli")) {
        event.kind = Kind::tool_refused;
        event.subject.erase(0, at + 1);
        return true;
    }
    auto const not_digit = [&event](std::size_t end) { return event.subject.find_last_not_of("0123456789", end); };
    auto const first = at == 0 ? at : not_digit(at - 1);
    auto const second = first == std::string::npos || first == 0 ? std::string::npos : not_digit(first - 1);
    if (first != std::string::npos && second != std::string::npos && first + 1 < at && second + 1 < first &&
        event.subject[first] == '-' && event.subject[second] == '-') {
        event.subject.erase(second, at - second);
    }
    return true;
}

constexpr std::array k_cluster_patterns{
    Pattern{"rabbit on node ", "", Kind::rabbit_up, take_rabbit},
    Pattern{"node ", "", Kind::node_up, take_link},
    Pattern{"** Node ", "not responding", Kind::node_silent, take_node},
    Pattern{"Mnesia(", "inconsistent_database", Kind::partition, take_partition},
    Pattern{"Partial partition detected", "", Kind::partial_partition, take_partial},
    Pattern{"Partial partition disconnect from ", "", Kind::partial_partition, take_partial_cut},
    Pattern{"Received a 'DOWN' message from ", "", Kind::partial_partition, take_partial_seen},
    Pattern{"'global' at node ", "prevent overlapping partitions", Kind::link_cut, take_cut},
    Pattern{"Cluster minority/secondary status detected", "", Kind::minority_pause},
    Pattern{"Autoheal", "", Kind::heal_decision, take_autoheal},
    Pattern{"** Connection attempt from ", "node ", Kind::cookie_refused, take_refused},
    Pattern{"Removing node ", "from cluster", Kind::node_removed, take_node},
    Pattern{"Will remove all ", " from node ", Kind::node_removed, take_node}, // all that Khepri says of it
    Pattern{"Resetting Rabbit", "", Kind::node_reset},
    Pattern{"DB: resetting node", "", Kind::node_reset},
    Pattern{"This node is being put into maintenance", "", Kind::node_drained},
    Pattern{"This node is being revived from maintenance", "", Kind::node_revived},
    Pattern{"rabbit_sysmon_handler busy_dist_port", "", Kind::link_busy},
};

} // namespace

std::span<Pattern const> cluster_patterns()
{
    return k_cluster_patterns;
}

} // namespace rmqha::logs
