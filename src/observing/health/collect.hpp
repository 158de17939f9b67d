#pragma once

#include "health/answers.hpp"
#include "health/clients.hpp"
#include "health/login.hpp"
#include "health/supervisors.hpp"
#include "http/transport.hpp"
#include "management/queue_checks.hpp"
#include "management/request.hpp"

#include <functional>
#include <vector>

namespace rmqha::health {

struct CollectOptions {
    std::vector<config::Node> nodes;
    management::Access access;
    LogIn log_in;
    base::TimePoint deadline;
    base::milliseconds per_queue{0}; ///< by which each queue that nodes count moves the deadline, once they have
    bool cluster = true;            ///< ask for what is the whole cluster's; if not, nodes have all of the time
    bool queues = true;             ///< ask for queues too
    bool traffic = true;            ///< and for each node's connections and message counters: 90 KB from each
    bool replica_lag = false;       ///< and how far the members of quorum queues are
    bool operator_policies = false; ///< ask for these too
    std::optional<ClientLimits> clients{}; ///< ask for what clients do, and who they are when it is beyond these
    /// Of which streams to ask for the members where the list lacks them (RabbitMQ up to 3.10): that takes a request
    /// for each. Empty: of none.
    std::function<bool(management::Queue const&)> stream_members{};
    /// The only queue that matters. While it and all nodes are running, no other is asked for.
    std::optional<management::QueueKey> only_queue{};
    /// The only vhost that matters. The queues of others are asked for only if its own cannot be listed.
    std::optional<std::string> only_vhost{};
    bool lists_clients = true; ///< see `clients`
    base::Reach reach{}; ///< see Snapshot
    bool counts_clients = false; ///< let the logins end before nodes are asked, so that they are not counted
    AskSupervisors ask_supervisors{}; ///< for those who assemble the answers; may be null
};

/// Asks every node at once what it says of itself and its peers, then, with the time left, one of those that answered
/// for what is the whole cluster's. Nodes get half of the time: with a peer that hangs, healthy nodes keep most
/// questions waiting for up to a minute, and that must leave time for the queues. Ends by the deadline; what was not
/// answered by then is a Problem of its own. Throws Interrupted, and Error(config) for unusable certificates.
Answers collect(CollectOptions options, http::Transport& transport, base::Stop const& stop);

/// The same in half of the time there is, for who has more to ask by that deadline (see Asker): it is moved as said.
Answers collect_first(CollectOptions& options, http::Transport& transport, base::Stop const& stop);

} // namespace rmqha::health
