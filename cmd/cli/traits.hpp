#pragma once

// What a command says of itself where it is declared. The options that all commands share are checked against it.
namespace rmqha::cmd {

/// Which of the shared options a command can use.
enum class Need : unsigned {
    nothing = 0,
    nodes = 1U << 0U,
    context = 1U << 1U,
    login = 1U << 2U, ///< with TLS, tunnels and the connection timeout
    vhost = 1U << 3U, ///< it uses it, or warns of it in words of its own
    heartbeat = 1U << 4U,
    strategy = 1U << 5U,
    retries = 1U << 6U,
    publishing = 1U << 7U, ///< for long enough to wait out an alarm
    hosts = 1U << 8U,
    deadline = 1U << 9U,
    json = 1U << 10U,
    only_amqp = 1U << 11U, ///< it works without the management API
    api_first = 1U << 12U, ///< it asks each node's management API once, so its retries must come before it
    streaming = 1U << 13U, ///< it has no default deadline
    refuses_nodes = 1U << 14U,
};

constexpr Need operator|(Need left, Need right)
{
    return static_cast<Need>(static_cast<unsigned>(left) | static_cast<unsigned>(right));
}

constexpr bool has(Need needs, Need one)
{
    return (static_cast<unsigned>(needs) & static_cast<unsigned>(one)) != 0;
}

/// The usual combinations.
namespace needs {
inline constexpr Need k_by_name = Need::login | Need::deadline | Need::json; ///< its arguments name the contexts
inline constexpr Need k_cluster = k_by_name | Need::nodes | Need::context;
inline constexpr Need k_amqp = Need::heartbeat | Need::strategy | Need::retries;
inline constexpr Need k_api = k_cluster | Need::vhost | Need::retries | Need::api_first;
inline constexpr Need k_api_and_amqp = k_api | k_amqp;
inline constexpr Need k_transfer = k_api_and_amqp | Need::publishing;
inline constexpr Need k_client = k_cluster | Need::vhost | k_amqp | Need::only_amqp;
inline constexpr Need k_load = k_client | Need::streaming;
inline constexpr Need k_probing = k_cluster | Need::vhost | Need::heartbeat; ///< it logs in to each node once
inline constexpr Need k_hosts = k_probing | Need::hosts;
inline constexpr Need k_service = Need::nodes | Need::context | Need::login | Need::vhost | Need::heartbeat;
inline constexpr Need k_sites = k_by_name | Need::refuses_nodes | Need::vhost | k_amqp;
inline constexpr Need k_local = Need::context | Need::json;
} // namespace needs

enum class Effect {
    reads,           ///< --dry-run makes no difference
    writes_files,    ///< on this host only, and none with --dry-run
    changes,         ///< the cluster or its hosts; its action calls run_change() with a preview
    changes_at_once, ///< the same, but nothing can be shown beforehand: --dry-run is refused
};

constexpr bool changes_cluster(Effect effect)
{
    return effect == Effect::changes || effect == Effect::changes_at_once;
}

/// How far a command reaches. scope.hpp enforces it for those that change the cluster.
enum class Scope {
    vhost,   ///< the vhost in force, and the target that an option names
    vhosts,  ///< those of add_vhost_limit()
    cluster, ///< all vhosts at once: a given vhost is refused without --all-vhosts
    nodes,   ///< a given vhost is only where it logs in
    sites,   ///< the two clusters that its options name
    local,   ///< files and local clusters on this host
};

/// None of the three has a default.
struct Traits {
    constexpr Traits(Need its_needs, Effect its_effect, Scope its_scope)
        : needs(its_needs), effect(its_effect), scope(its_scope)
    {
    }

    Need needs;
    Effect effect;
    Scope scope;
};

} // namespace rmqha::cmd
