#pragma once

#include "config/node.hpp"
#include "health/snapshot.hpp"
#include "management/answer.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::health {

/// An AMQP login and what the server said of itself in it.
struct Login {
    Asked asked;
    std::string version;
    std::string cluster_name;
    std::optional<int> certificate_days_left{}; ///< see http::Response
    std::optional<EndToEnd> end_to_end{};       ///< see Node
    bool no_tunnel = false;                     ///< that is why it failed
};

/// Everything one configured node answered, each question on its own: any may be a Problem while others are fine.
struct NodeAnswers {
    config::Node node;
    Login login;
    base::Duration management_took{}; ///< until whoami was answered, or not
    base::Duration metrics_took{};
    std::optional<int> certificate_days_left{}; ///< of the management API's certificate
    management::Answer<management::Whoami> whoami;
    management::Answer<management::Overview> overview;
    management::Answer<std::vector<management::Node>> nodes;
    management::Answer<std::vector<management::Alarm>> alarms;
    management::Answer<std::vector<std::string>> stopped_vhosts;
    management::Answer<management::Listening> listening; ///< on the AMQP port it is configured with
    management::Answer<management::Metrics> metrics;
    management::Answer<management::QueueDepths> depths;
    std::optional<management::Answer<management::RaftLogs>> raft; ///< nothing when the user did not want to know
    bool streams_need_it = false; ///< their coordinator would have no majority without it, as it says itself
};

/// What any node tells of the whole cluster: each the answer of the first that gave one, else of the last.
struct ClusterAnswers {
    management::Answer<std::vector<management::FeatureFlag>> flags;
    management::Answer<std::vector<management::Policy>> policies;
    /// This and what follows: nothing when it was not asked for.
    std::optional<management::Answer<std::vector<management::Policy>>> operator_policies{};
    std::optional<management::Answer<std::vector<management::Queue>>> queues{};
    std::string queues_asked{}; ///< address of the node last asked for them; empty when there was none to ask
    /// Asked only when a running node's metrics did not tell the depths.
    std::optional<management::Answer<std::vector<management::Queue>>> statistics{};
    /// By vhost and name, of the queues that may have some.
    std::map<std::pair<std::string, std::string>, management::Answer<management::DeadLetters>> dead_letters{};
    std::optional<management::Answer<management::ClientTotals>> client_totals{};
    std::vector<Client> clients{};
    std::optional<management::Problem> clients_unlisted{}; ///< why these are not known, although they matter
    bool may_hide_leak = false; ///< they are too many to list, and more than one client may have
    /// By node name: whether it runs a member of the stream coordinator. Only of the nodes that reported it.
    std::map<std::string, bool> stream_coordinator{};
    /// Whose queues `queues` does not have, for want of permissions.
    management::Answer<std::set<std::string>> hidden_vhosts{};
};

struct Answers {
    std::string user;    ///< who asked: named in remedies
    base::Reach reach{}; ///< see Snapshot
    std::vector<NodeAnswers> nodes;
    ClusterAnswers cluster;
    std::uint64_t received = 0; ///< bytes of all that came over HTTP, without headers
    base::milliseconds added{}; ///< to the time there was, by CollectOptions::per_queue
    std::optional<base::Error> tunnel_failure{}; ///< see Snapshot
};

/// Makes one picture of all answers: which address is which member, what state each node is in, whose figures to
/// believe, and what nobody told. Pure; leaves the times alone. Who needs the answers no more gives them away: a long
/// list of queues is then not there twice.
Snapshot assemble(Answers answers);

/// How a question that ended in `problem` went.
Asked asked_of(management::Problem const& problem);

} // namespace rmqha::health
