#include "setup/counts.hpp"

#include "setup/state.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::setup {
namespace {

constexpr char const* k_totals = "?disable_stats=true&enable_queue_totals=true";
constexpr base::milliseconds k_count_time = std::chrono::seconds(30);

bool is_missing(http::Result const& result)
{
    auto const* const response = std::get_if<http::Response>(&result);
    return response != nullptr && response->status == 404;
}

/// Of a queue as the management API lists it.
MessageCount count_listed(nlohmann::json const& queue, std::string const& vhost, Channels& channels)
{
    auto const total = management::number(queue, "messages");
    auto const type = management::text(queue, "type");
    if (type != "quorum") {
        return {.number = total, .exact = type != "stream"};
    }
    amqp::QueueState now;
    if (channels.run(vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
            now = channel.declare_queue({.name = management::text(queue, "name"), .passive = true, .arguments = {}},
                                        deadline);
        })) {
        return {.number = total};
    }
    auto const ready = management::number(queue, "messages_ready");
    if (!total || !ready) { // it has not had its first tick, or cannot answer: then its 0 means nothing
        return {.number = now.messages > 0 ? std::optional<std::uint64_t>(now.messages) : std::nullopt};
    }
    auto const held = *total - std::min(*total, *ready); // by consumers, or as dead letters
    return {.number = std::max(*total, held + now.messages),
            .exact = held == 0 && now.consumers == 0 && now.messages >= *ready};
}

/// Hands the count of each wanted queue of a vhost to `take`. Whether the broker listed them.
bool count_vhost(session::Management& api, Channels& channels, std::string const& vhost,
                 std::function<bool(std::string const&)> const& is_wanted,
                 std::function<void(std::string const&, MessageCount)> const& take)
{
    auto const result = api.get("/api/queues/" + base::percent_encoded(vhost) + k_totals, k_count_time);
    return is_missing(result) || !management::for_each_item(result, [&](nlohmann::json const& queue) {
               if (auto const name = management::text(queue, "name"); is_wanted(name)) {
                   take(name, count_listed(queue, vhost, channels));
               }
           });
}

} // namespace

MessageCount count_messages(session::Management& api, Channels& channels, Identity const& id)
{
    MessageCount sum{.number = 0, .exact = true};
    if (id.kind == Kind::vhost) {
        auto const add = [&sum](std::string const& /*name*/, MessageCount const& one) {
            sum = {.number = sum.number && one.number ? std::optional(*sum.number + *one.number) : std::nullopt,
                   .exact = sum.exact && one.exact};
        };
        auto const all = [](std::string const& /*name*/) { return true; };
        return count_vhost(api, channels, id.vhost, all, add) ? sum : MessageCount{};
    }
    auto const result =
        api.get(management::path_of("/api/queues", id.vhost, id.names.front()) + k_totals, k_count_time);
    if (management::problem_in(result)) {
        return is_missing(result) ? sum : MessageCount{};
    }
    return count_listed(base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body), id.vhost, channels);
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
    for (auto const& vhost : queues) {
        auto const& changes = vhost.second;
        api.allow(session, k_setup_time);
        count_vhost(
            api, channels, vhost.first, [&](std::string const& name) { return changes.contains(name); },
            [&](std::string const& name, MessageCount const& count) { changes.at(name)->messages = count; });
    }
    api.allow(session, k_setup_time);
}

} // namespace rmqha::setup
