#pragma once

#include "recover/facts.hpp"

#include <vector>

// What the facts make of a node. Rules switch on this, and do not derive it again. All of it is pure.
namespace rmqha::recover {

enum class Host { reachable, unreachable };

enum class Process {
    unknown,
    stopped,
    paused,
    crash_loop,
    app_stopped, ///< its Erlang node runs without RabbitMQ
    starting,    ///< it runs and does not serve: it boots, or does not answer
    serving,
};

enum class Data {
    unknown,
    none,       ///< its data directory or volume claim is missing or empty
    fresh,      ///< it has begun a new database, and has never served with it
    standalone, ///< that of a cluster of one node, which has not given up any other
    foreign,    ///< that of a cluster which began after another node's
    clustered,  ///< that of a member, for all that is known
};

/// According to the other nodes that serve.
enum class Membership {
    unknown, ///< none serves
    counted,
    removed,
    disputed, ///< they are all standalone: either they were reset, or it was removed
};

struct Classification {
    Host host;
    Process process;
    Data data;
    Membership membership;

    bool is_empty() const { return data == Data::none || data == Data::fresh; }
    bool is_separate() const { return data == Data::standalone || data == Data::foreign; }
    bool lacks_cluster_data() const { return is_empty() || is_separate(); }
};

Classification classify(Facts const& facts, Node const& node);

/// The other nodes that serve, those of the largest cluster first.
std::vector<Node const*> peers_of(Facts const& facts, Node const& node);

/// Whether `node` belongs to a cluster that began after that of `origin`, by their cluster IDs.
bool began_after(Node const& node, Node const& origin);

/// Nodes that were set up together differ in age by less.
inline constexpr std::chrono::seconds k_same_age{20};

} // namespace rmqha::recover
