#include "session/identity.hpp"

#include "session/connection.hpp"
#include "session/management.hpp"

#include <algorithm>

namespace rmqha::session {

namespace {

/// Empty when the user may not read it.
std::string cluster_id_of(Session& session)
{
    constexpr base::milliseconds k_timeout{5'000};
    Management api(session, session.clock.now() + k_timeout);
    auto const answer = management::read_cluster_id(api.get(management::path::k_cluster_id, k_timeout));
    auto const* const id = management::value_of(answer);
    return id == nullptr ? "" : *id;
}

/// Whether a queue that is declared over one channel exists for the other. Nothing without the permission.
std::optional<bool> share_queues(amqp::Channel& declaring, amqp::Channel& asking, base::TimePoint deadline)
{
    constexpr std::uint16_t k_not_found = 404;
    constexpr std::uint16_t k_locked = 405;
    try {
        auto const probe =
            declaring.declare_queue({.name = "", .durable = false, .exclusive = true, .arguments = {}}, deadline);
        asking.declare_queue({.name = probe.name, .passive = true, .arguments = {}}, deadline);
        return true;
    } catch (amqp::Failure const& failure) {
        if (failure.kind() != amqp::FailureKind::channel_closed) {
            throw;
        }
        auto const code = failure.reply_code();
        return code == k_locked || code == k_not_found ? std::optional(code == k_locked) : std::nullopt;
    }
}

} // namespace

bool share_a_node(config::Settings const& a, config::Settings const& b)
{
    return a.vhost == b.vhost && std::ranges::any_of(a.nodes, [&](config::Node const& node) {
               return std::ranges::any_of(b.nodes, [&](config::Node const& other) {
                   return config::full_address(node) == config::full_address(other);
               });
           });
}

std::optional<bool> same_vhost(Session& a, Session& b, Probe probe)
{
    if (a.settings().vhost != b.settings().vhost) {
        return false;
    }
    if (share_a_node(a.settings(), b.settings())) {
        return true;
    }
    auto const id = cluster_id_of(a);
    auto const other_id = id.empty() ? "" : cluster_id_of(b);
    if (!other_id.empty() && id != other_id) {
        return false;
    }
    // Equal IDs prove nothing: a cluster that was cloned, or restored from definitions, can have that of its original.
    constexpr auto k_timeout = std::chrono::seconds(20);
    auto const deadline = std::min(a.deadline(base::milliseconds::max()), a.clock.now() + k_timeout);
    auto const first = make_connector(a, "identity check").connect(deadline);
    auto const second = make_connector(b, "identity check").connect(deadline);
    auto const shared =
        probe == Probe::allowed ? share_queues(*first.channel, *second.channel, deadline) : std::nullopt;
    first.channel->close(deadline);
    second.channel->close(deadline);
    if (shared) {
        return shared;
    }
    bool const same_address = first.server && second.server && first.server->address == second.server->address &&
                              first.node.port == second.node.port &&
                              first.server->cluster_name == second.server->cluster_name;
    return same_address || !other_id.empty() ? std::optional(true) : std::nullopt;
}

} // namespace rmqha::session
