#include "setup/counts.hpp"

#include "setup/state.hpp"
#include "topology/collect.hpp"

#include <algorithm>
#include <map>

namespace rmqha::setup {
namespace {

constexpr base::milliseconds k_count_time = std::chrono::seconds(30);

using Depths = std::map<std::string, topology::Depth>;

/// Of a queue or a vhost, by the queues' names. Nothing when the broker does not report them.
std::optional<Depths> depths_of(session::Management& api, Identity const& id)
{
    try {
        if (id.kind == Kind::vhost) {
            return topology::get_depths(api, id.vhost, k_count_time);
        }
        auto const depth = topology::get_depth(api, id.vhost, id.names.front(), k_count_time);
        return depth ? Depths{{id.names.front(), *depth}} : Depths{};
    } catch (base::Error const&) {
        return std::nullopt;
    }
}

MessageCount count_queue(Channels& channels, std::string const& vhost, std::string const& name,
                         topology::Depth const& depth)
{
    std::optional<amqp::QueueState> declared;
    if (depth.type == "quorum") {
        channels.run(vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
            declared = channel.declare_queue({.name = name, .passive = true, .arguments = {}}, deadline);
        });
    }
    auto const count = topology::count_messages(depth, declared);
    return {.number = count.total, .exact = count.exact};
}

} // namespace

MessageCount count_messages(session::Management& api, Channels& channels, Identity const& id)
{
    auto const depths = depths_of(api, id);
    if (!depths) {
        return {};
    }
    MessageCount sum{.number = 0, .exact = true};
    for (auto const& [name, depth] : *depths) {
        auto const one = count_queue(channels, id.vhost, name, depth);
        sum = {.number = sum.number && one.number ? std::optional(*sum.number + *one.number) : std::nullopt,
               .exact = sum.exact && one.exact};
    }
    return sum;
}

void count_deletions(session::Session& session, session::Management& api, Plan& plan)
{
    if (std::ranges::none_of(plan.changes, is_deletion)) {
        return;
    }
    add_usage(plan, get_usage(api));
    Channels channels(session);
    std::map<std::string, std::map<std::string, Change*>> queues; // by vhost and name
    for (auto& change : plan.changes) {
        auto const& id = change.before.id;
        if (is_deletion(change) && id.kind == Kind::queue) {
            queues[id.vhost][id.names.front()] = &change;
        } else if (is_deletion(change) && id.kind == Kind::vhost) {
            api.allow(session, k_setup_time);
            change.messages = count_messages(api, channels, id);
        }
    }
    for (auto const& [vhost, changes] : queues) {
        api.allow(session, k_setup_time);
        for (auto const& [name, depth] : depths_of(api, {.kind = Kind::vhost, .vhost = vhost}).value_or(Depths{})) {
            if (auto const found = changes.find(name); found != changes.end()) {
                found->second->messages = count_queue(channels, vhost, name, depth);
            }
        }
    }
    api.allow(session, k_setup_time);
}

} // namespace rmqha::setup
