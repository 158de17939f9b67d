#pragma once

#include "base/clock.hpp"
#include "management/answer.hpp"
#include "topology/applications.hpp"
#include "topology/topology.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// From classic queues, mirrored or not, to quorum queues.
namespace rmqha::migration {

/// A consumer, as far as the type of its queue matters to it.
struct Subscriber {
    std::string vhost;
    std::string queue;
    std::string user;
    std::string channel; ///< "10.0.0.5:44934 -> 10.0.0.1:5672 (1)"
    std::string client;  ///< what its connection is called by its program; empty: nothing
    bool exclusive = false;
    bool cancels_on_failover = false; ///< argument x-cancel-on-ha-failover
    base::Told<std::uint64_t> prefetch;
    base::Told<bool> global_prefetch{}; ///< its channel has a limit for all consumers together
    topology::Application const* application = nullptr;
};

/// The shovels and federation upstreams of a vhost.
struct Links {
    std::set<std::string> names{};                      ///< `shovel "a"`, `federation upstream "b"`
    std::map<std::string, std::string> shovel_queues{}; ///< the queues that shovels name, each with its shovel
};

/// Where the quorum queues will be.
enum class Mode {
    undecided, ///< a plan for this vhost, without the checks that only a replacement in place needs
    in_place,
    elsewhere, ///< in another vhost or cluster
};

inline constexpr std::int64_t k_unlimited = -1;

struct Facts {
    Mode mode = Mode::undecided;
    topology::Topology source;
    topology::Topology target;         ///< the vhost of the quorum queues; unless that is elsewhere, the source again
    std::vector<std::string> queues;   ///< of the source: those to migrate
    std::vector<std::string> others{}; ///< of the source: chosen by a pattern or by --all, but not classic
    bool is_whole_vhost = false;       ///< all its queues were chosen
    /// Ready and unacknowledged, by queue. A classic queue without an entry does not answer: its node is down.
    std::map<std::string, std::uint64_t> messages{};
    std::map<std::string, std::uint64_t> bytes{}; ///< of their bodies, where the statistics have them and they matter
    management::Answer<std::vector<Subscriber>> subscribers{}; ///< sorted by queue
    management::Answer<Links> links{};
    std::set<std::string> target_links{};
    /// What the target makes of a declare without x-queue-type; empty: it leaves it so, as RabbitMQ 3 does by default.
    std::string default_queue_type{};
    base::Told<bool> default_exchange_used{};    ///< in the source, by others, since the statistics began
    base::Told<std::size_t> amqp10_clients = 0U; ///< connections to the source
    std::optional<std::uint64_t> queue_room{};   ///< how many more queues max-queues allows in the source, if it is set
    std::optional<std::uint64_t> connection_room{}; ///< the same of max-connections, at both ends; 0 if not known
    base::Duration round_trip{};                    ///< of a request that costs the broker next to nothing
    std::size_t nodes = 1;                          ///< of the target, at least
    std::map<std::string, std::string> denied{};    ///< queues that the user may not replace in place, with the reason
    bool may_set_policies = true;
    bool relaxed = false; ///< brokers accept declares with other arguments: see k_relaxed_setting
    std::optional<std::int64_t> delivery_limit{}; ///< chosen for the quorum queues; k_unlimited: none
};

/// What lets clients go on that declare their queue as the classic one it was.
inline constexpr auto k_relaxed_setting = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true";

/// "app@10.0.0.5:44934 (billing)".
std::string name_of(Subscriber const& subscriber);

// Answers of the management API. Pure.

/// Facts::messages, from /api/queues with totals.
management::Answer<std::map<std::string, std::uint64_t>> read_messages(http::Result const& queues);
/// Facts::bytes, from /api/queues.
std::map<std::string, std::uint64_t> read_bytes(http::Result const& queues);
/// Consumers with what their channels and connections say; a problem where one of the three has no answer.
management::Answer<std::vector<Subscriber>>
read_subscribers(http::Result const& consumers, http::Result const& channels, http::Result const& connections);
/// From /api/parameters/shovel and /api/parameters/federation-upstream. A broker without the plugin has none.
management::Answer<Links> read_links(http::Result const& shovels, http::Result const& upstreams);
/// Facts::default_queue_type, from /api/vhosts and /api/overview.
std::string read_default_queue_type(http::Result const& vhosts, http::Result const& overview, std::string const& vhost);
/// At least 1. Only a user with the tag monitoring is told of more.
std::size_t read_node_count(http::Result const& overview);

/// The messages that the default exchange has routed to queues, which direct replies are not. Nothing when the broker
/// keeps no statistics, or has AMQP 1.0 clients, which they leave out.
base::Told<std::uint64_t> read_default_exchange_use(http::Result const& exchange, http::Result const& overview,
                                                    http::Result const& connections);
/// A limit such as max-queues, from the /api/vhost-limits of a vhost or the /api/user-limits of a user; nothing if it
/// has none, or that is not known.
std::optional<std::uint64_t> read_limit(http::Result const& limits, char const* name);
/// The clients that hold unacknowledged messages, from the /channels of a vhost; empty when that is not known.
std::vector<std::string> read_holders(http::Result const& channels);

} // namespace rmqha::migration
