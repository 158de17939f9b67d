#pragma once

#include "base/advice.hpp"
#include "health/snapshot.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::health {

/// How a node is, as this host and the other nodes see it; the worse the later.
enum class Condition {
    running,
    draining,    ///< in maintenance mode: it runs, and takes no clients
    unreachable, ///< its peers see it running, and this host cannot log in
    partitioned, ///< it runs, and so does a peer, and one of them does not see the other
    refusing,    ///< it refuses the login that other nodes take, or clients reject its certificate
    not_ready,   ///< it runs, but its pod is not ready, or its container not healthy
    app_stopped, ///< Erlang runs there, RabbitMQ does not: stop_app, pause_minority, or it is still starting
    silent,      ///< takes connections and says nothing: stopped, or overloaded beyond use
    down,
};
std::string_view to_string(Condition condition); ///< as the enumerators
/// Nothing for another word.
std::optional<Condition> condition_of(std::string_view word);
/// Serves nobody, or not as part of the cluster: what makes `failover detect` say no.
bool failed(Condition condition);

/// What another node says of one.
struct PeerWord {
    std::string node;
    std::optional<bool> running;   ///< whether RabbitMQ runs there, by its management API
    std::optional<bool> connected; ///< whether it has an Erlang connection there, by its metrics
};

struct Detected {
    Node node; ///< and what each way of asking it ended with
    Condition condition = Condition::running;
    std::string why; ///< what that rests on; empty when it is running
    base::Advice remedy;
    std::vector<PeerWord> peers;    ///< of the others that told anything
    std::vector<std::string> apart; ///< peers it is partitioned from
};

/// Whether it is this host that the network has cut off, rather than the nodes that do not answer.
struct CutOff {
    enum class Chance {
        no,
        possible, ///< those that answer do not see the missing ones either: they may be cut off together with us
        likely,   ///< most nodes give no sign of life, and nobody says that they do not run
    };
    Chance chance = Chance::no;
    std::string reason; ///< empty when it is not
};
std::string_view to_string(CutOff::Chance chance);

struct Detection {
    std::vector<Detected> nodes;      ///< in the snapshot's order
    std::vector<Gap> unknown; ///< what keeps "all run" from being known
    CutOff cut_off;
    std::string minority; ///< that Khepri has no majority of the nodes, in words; empty when it has, or is not known
    base::Advice minority_remedy{};
};

/// Whether the node refuses the login that another one takes: its clients are turned away, too. Not so one that has as
/// many connections as it may, nor for a user that may log in on the node's own host only. Pure.
bool refuses_login(Node const& node, Snapshot const& snapshot);

/// Whether the node was reset, or never joined: most nodes have another cluster ID, or it knows no other member
/// although there is another node. Pure.
bool is_cluster_of_its_own(Node const& node, Snapshot const& snapshot);
/// Whether there are several nodes, and none has joined another. Pure.
bool are_all_separate(Snapshot const& snapshot);

/// The most nodes that run and see each other, where they are no majority of the cluster.
struct Minority {
    std::size_t connected = 0;
    std::size_t all = 0;
};
/// Nothing when there is a majority, or no node runs. Pure.
std::optional<Minority> minority_of(Snapshot const& snapshot);

/// Pure.
Detection detect(Snapshot const& snapshot);

/// Whether the node looks as in maintenance mode, and the broker does not tell (RabbitMQ up to 3.12): it runs, and all
/// its ports are closed. One that is still starting looks the same. Pure.
bool may_be_draining(Node const& node, Snapshot const& snapshot);

} // namespace rmqha::health
