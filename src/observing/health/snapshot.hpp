#pragma once

#include "amqp/served_certificate.hpp"
#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/told.hpp"
#include "codes/table.hpp"
#include "health/object.hpp"
#include "management/answer.hpp"
#include "management/clients.hpp"
#include "runner/supervision.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::flow {
struct Report;
}
namespace rmqha::logs {
struct RecentLogs;
}
namespace rmqha::usage {
struct Facts;
}

/// What is known of a cluster at one moment. Values only: findings and score are functions of a Snapshot.
namespace rmqha::health {

/// How asking a node one way (AMQP login, management API, Prometheus) went.
struct Asked {
    enum class Outcome {
        not_asked,
        answered,
        denied,    ///< it answers, but refuses this user
        refused,   ///< nothing listens, or the connection was closed on us
        silent,    ///< it took the connection, then time ran out
        timed_out, ///< no connection in time: packets vanish
        failed,    ///< anything else: unknown host, TLS, not the protocol, an error of the broker
    };
    Outcome outcome = Outcome::not_asked;
    std::string reason; ///< empty when answered
    base::Duration took{};
    base::Advice hint{}; ///< what to do about it, where more is known than that nobody answers
    base::ExitCode code = base::ExitCode::unavailable; ///< of a command that ends because every node fails like this
    bool by_tls_server = false; ///< it failed at a certificate or key, so the node runs

    bool answered() const noexcept { return outcome == Outcome::answered; }
};

/// One message sent through a node and taken back.
struct EndToEnd {
    Asked asked;                ///< `took`: from publishing it to having it back
    base::Duration confirmed{}; ///< from publishing it to its confirm
};

enum class NodeState {
    running,
    draining,    ///< in maintenance mode
    unreachable, ///< it runs, but this host cannot log in over AMQP
    silent,      ///< takes connections and says nothing: stopped, or overloaded beyond use
    down,        ///< peers say it does not run, or nobody answers for it
};

/// What a node says of its peers.
struct View {
    std::set<std::string> running; ///< itself too
    std::string source;            ///< "management" or "metrics"
    std::set<std::string> members{}; ///< running or not; only the management API reports them
};

struct TlsListener {
    std::string protocol; ///< as the broker calls it: "amqp/ssl", "https"
    amqp::CertificateQuestion question;
    std::optional<amqp::ServedCertificate> served{};
    std::string why_unknown{};
};

/// The memory at which the kernel kills a node.
struct HardMemoryLimit {
    std::uint64_t bytes = 0;
    std::string owner{}; ///< "container" or "unit"
};

struct Node {
    std::string address; ///< host:port as configured; empty for a member nobody configured
    std::string name;    ///< Erlang name; empty when nobody told
    int weight = 1;
    Asked amqp;
    Asked management;
    Asked metrics;
    NodeState state = NodeState::down;
    std::string why; ///< what `state` rests on, when it is not running

    std::string version;
    std::string erlang;       ///< "27.3.4"; only the management API reports it
    std::string cluster_name; ///< as this node calls it; empty when it is only the default made of the node's own name
    std::string cluster_id;
    std::optional<View> view;
    /// Peers it has an Erlang connection to, also when RabbitMQ does not run there; nothing when its metrics are
    /// silent.
    base::Told<std::set<std::string>> connected;
    base::Told<std::vector<std::string>> partitions; ///< nodes it says it is partitioned from

    std::string figures_source;             ///< where the figures below come from; empty when there are none
    base::Told<std::uint64_t> memory_used;  ///< bytes
    base::Told<std::uint64_t> memory_limit; ///< bytes: the high watermark
    base::Told<std::uint64_t> disk_free;    ///< bytes
    base::Told<std::uint64_t> disk_limit;   ///< bytes
    base::Told<std::uint64_t> fds_used;
    base::Told<std::uint64_t> fds_total;
    base::Told<std::uint64_t> sockets_used;
    base::Told<std::uint64_t> sockets_total; ///< 0 where the broker counts none
    base::Told<base::milliseconds> uptime;
    base::Told<std::uint64_t> connections;
    base::Told<management::MessageCounters> counters; ///< as it told itself, just now
    base::Told<bool> memory_alarm;
    base::Told<bool> disk_alarm;
    base::Told<std::vector<std::string>> stopped_vhosts; ///< that do not run on it
    base::Told<management::Listening> listening;         ///< on the AMQP port of its address
    std::optional<EndToEnd> end_to_end;    ///< nothing when nobody asked for it; of a node not let in, how that went
    base::Told<int> amqp_certificate_days; ///< whole days until it expires, negative after; nothing without TLS
    base::Told<int> management_certificate_days;
    std::string configured_zone{}; ///< this and the next are sources of zones::layout_of(); empty: none
    std::string tagged_zone{};
    std::vector<TlsListener> tls_listeners{}; ///< only if they were asked for
    std::optional<runner::Readiness> readiness{}; ///< this and what follows: see supervisors.hpp
    std::optional<HardMemoryLimit> hard_memory_limit{};
    std::string lost_on_stop{}; ///< see runner::Container

    /// Maintenance mode is a state of its own, whatever it does to a probe.
    bool is_unready() const noexcept { return readiness && !readiness->is_ready && state != NodeState::draining; }
    /// Whether the node is killed before it blocks publishers.
    bool has_lower_hard_limit() const noexcept
    {
        return hard_memory_limit && (!memory_limit || *memory_limit >= hard_memory_limit->bytes);
    }
    /// In bytes: the watermark or the hard limit, whichever it reaches first.
    base::Told<std::uint64_t> first_memory_limit() const
    {
        return has_lower_hard_limit() ? base::Told<std::uint64_t>(hard_memory_limit->bytes) : memory_limit;
    }
    bool up() const noexcept { return state != NodeState::silent && state != NodeState::down; }
    /// Something there said something, if only that we may not ask.
    bool answers() const noexcept
    {
        auto const says = [](Asked const& asked) {
            return asked.answered() || asked.outcome == Asked::Outcome::denied;
        };
        return says(amqp) || says(management) || says(metrics);
    }
    /// It turned us away because it, the vhost or the user has as many connections or channels as it may: at work for
    /// those.
    bool full() const noexcept
    {
        return amqp.reason.find("connection limit") != std::string::npos ||
               amqp.reason.find("number of channels opened") != std::string::npos;
    }
    /// How to call it: its Erlang name, else its address.
    std::string const& label() const noexcept { return name.empty() ? address : name; }
    Object object() const { return Object::of_node(label()); }
};

struct Queue : management::Queue {
    bool rebalanced = false;            ///< whether the broker moves its leader when it spreads them
    std::optional<int> wanted_replicas; ///< leader included: what its policy or arguments ask for
    std::map<std::string, std::uint64_t>
        lags{}; ///< by node: log entries its member is behind the leader, where asked and told
    std::optional<management::Answer<management::DeadLetters>> dead_letters{}; ///< nothing: it holds none back
    /// Nodes of online members that a Mnesia partition keeps out of Snapshot::running. Such a partition outlasts the
    /// network failure, and quorum queues and streams do not depend on Mnesia.
    std::vector<std::string> across_partition{};
    bool delays = false; ///< it has no consumer and needs none: its messages expire into another exchange

    /// Whether its replica on `node` can be of use, given the nodes that are `running`.
    bool reaches(std::string const& node, std::set<std::string> const& running) const
    {
        return running.contains(node) || std::ranges::find(across_partition, node) != across_partition.end();
    }
};

/// A user's connections from one address.
struct Client {
    std::string user;
    std::string host;
    std::string given_name; ///< of its connections; empty if they have none, or several
    std::uint64_t connections = 0;
    std::uint64_t channels = 0; ///< on the connection that has the most
    std::uint64_t opened = 0;   ///< new connections that were seen, if it opens most of them
    double redelivered = 0;     ///< messages per second
    double unroutable = 0;
    management::ChannelUse most_redelivered{}; ///< the channel with the highest rate
    management::ChannelUse most_unroutable{};
};

struct Clients {
    management::ClientTotals totals;
    std::vector<Client> each{}; ///< nothing unless the totals leave something to explain
};

/// Since when the mirrors of queues have been unsynchronised, by what findings call the queue.
using UnsyncedSince = std::map<std::string, std::chrono::system_clock::time_point>;

/// Something that could not be learnt, or that this broker does not tell.
struct Gap {
    std::string code; ///< of the finding that could not be looked for
    Object object;
    std::string reason;
    base::Advice remedy;
    bool skipped = false;            ///< the broker does not have it, as opposed to: could not be asked
    std::vector<std::string> also{}; ///< codes of further findings that could not be looked for, for the same reason
    bool partial = false;            ///< what this user has ever been shown could be looked at
    /// Labels of those that did not tell; empty: it may be about any.
    std::vector<std::string> nodes{};
    std::optional<codes::Fact> fact{};
};

/// The gap that a missing fact leaves: all findings that need it are not checked. Pure.
Gap gap_of(codes::Fact fact, Object object, std::string reason, base::Advice remedy = {});
/// The same for a fact that this broker does not have.
Gap skipped_gap_of(codes::Fact fact, Object object, std::string reason, base::Advice remedy = {});

/// See health/stream_coordinator.hpp.
struct StreamCoordinator {
    std::set<std::string> missing{}; ///< running nodes that have no member of it
    std::set<std::string> down{};    ///< nodes of the cluster that do not run, or are cut off
    /// No value: it depends on nodes that did not report whether they have a member.
    base::Told<bool> has_majority{true};
};

struct Snapshot {
    std::chrono::system_clock::time_point taken{};
    base::Duration took{};
    std::uint64_t received = 0; ///< bytes read from the nodes for it, over HTTP and without headers
    std::string cluster_name;
    std::vector<Node> nodes;       ///< the configured ones in their order, then other members
    std::set<std::string> running; ///< Erlang names of all nodes that run, without those cut off from the others
    /// Erlang names of all nodes of the cluster, running or not, as the management API has them; nothing when not told.
    /// Of the cluster whose queues these are, should the configured nodes be of several.
    /// `nodes` may lack names: of nodes that are down and were given by an address that is in no name.
    base::Told<std::set<std::string>> members;
    /// Whether that is the metadata store, or why this is not known.
    management::Answer<bool> khepri{management::Problem{management::Problem::Kind::silent, "not asked"}};
    std::optional<std::vector<Queue>> queues; ///< nothing when no node told
    std::string queues_source;                ///< who told, or why nobody did
    bool queues_denied = false;               ///< nobody did for want of a permission of this user
    std::set<std::string> hidden_vhosts;      ///< whose queues this user may not see, as far as that was told
    StreamCoordinator stream_coordinator{};
    std::string depths_source;                           ///< who told messages and consumers, or why nobody did
    std::optional<Clients> clients;                      ///< nothing when not told, or not asked for
    base::Told<std::vector<std::string>> disabled_flags; ///< stable feature flags that are off; nothing when not told
    /// As the first node has them that told; operator policies only when they were asked for.
    std::optional<std::vector<management::Policy>> policies;
    UnsyncedSince unsynced_since{}; ///< as earlier snapshots saw it: from who remembers them
    std::vector<Gap> gaps;
    std::shared_ptr<flow::Report const> flow{}; ///< null when it was not asked for
    std::shared_ptr<usage::Facts const> usage{}; ///< of the nodes that are short of memory or descriptors; may be null
    std::shared_ptr<logs::RecentLogs const> logs{}; ///< null when they were not read
    base::Reach reach{}; ///< for the remedies of all findings about it
    /// Why the nodes could not be asked. They then look like nodes that nobody reached, but must not be shown as down.
    std::optional<base::Error> tunnel_failure{};
};

/// Makes the commands in remedies, of findings or gaps, work when typed. Pure but for them.
template <typename Findings>
void make_typed(Findings& findings, base::Reach const& reach)
{
    for (auto& finding : findings) {
        finding.remedy = finding.remedy.reaching(reach);
    }
}

} // namespace rmqha::health
