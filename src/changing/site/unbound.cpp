#include "site/unbound.hpp"

#include "base/json.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "site/copy_headers.hpp"
#include "site/pair.hpp"
#include "site/taps.hpp"
#include "site/trim_report.hpp"
#include "transfer/move.hpp"

#include <nlohmann/json.hpp>

#include <ranges>

namespace rmqha::site {
namespace {

constexpr std::pair k_whole_queue{"", ""};

DeletedRoutes deleted_routes(topology::Model const& model, Slot slot, std::string const& queue)
{
    if (!has_inlet(model, queue)) {
        return {k_whole_queue};
    }
    DeletedRoutes routes;
    for (auto const* const tap : stale_taps(model, slot, queue)) {
        auto const* const exchange = model.exchange(tap->source);
        routes.emplace(exchange != nullptr ? exchange->type : "fanout", tap->routing_key);
    }
    return routes;
}

bool may_have_taken(DeletedRoutes const& routes, std::string const& key)
{
    return std::ranges::any_of(routes, [&](auto const& route) {
        return route.first == "direct" ? route.second == key
                                       : route.first != "topic" || topology::topic_matches(route.second, key);
    });
}

/// Returns how many messages the queue has once nobody holds any.
std::uint64_t await_release(Site& site, QueueKey const& queue, std::function<void()> const& release)
{
    auto& session = site.session();
    for (auto const end = session.clock.now() + std::chrono::seconds(30);;
         pause(session, std::chrono::milliseconds(200))) {
        auto const state = site.queue_state(queue.first, queue.second).value_or(amqp::QueueState{});
        if (state.consumers == 0) {
            return state.messages;
        }
        if (session.clock.now() > end) {
            base::fail(base::ExitCode::partial, "{}: {} still has consumers", site.title(),
                       queue_title(queue.first, queue.second));
        }
        release();
    }
}

/// Returns how many messages it has put into the unrouted queue.
std::uint64_t fill_unrouted(Site& standby, std::string const& vhost, transfer::MoveOrder order)
{
    bool const existed = standby.queue_state(vhost, order.to).has_value();
    standby.declare_quorum_queue(vhost, order.to);
    transfer::Move move(standby.session(vhost), standby.session(vhost), order);
    move.run(nullptr);
    auto const& tally = move.report().tally;
    if (tally.failed > 0 || standby.queue_state(vhost, order.from).value_or(amqp::QueueState{}).consumers > 0) {
        base::fail(base::ExitCode::partial, "{}: cannot keep the messages of {}: {}", standby.title(),
                   queue_title(vhost, order.from), tally.failed > 0 ? tally.first_failure : "it has a consumer");
    }
    if (!existed && tally.done == 0) {
        standby.try_delete_queue(vhost, order.to);
    }
    return tally.done;
}

void keep_copies(Pair& pair, QueueKey const& key, DeletedRoutes const& routes, KeepOptions const& options)
{
    auto const& [vhost, queue] = key;
    bool const is_whole = routes.contains(k_whole_queue);
    auto routed = options.release(key);
    std::uint64_t kept = 0;
    for (auto const& source : {copy_queue(queue), expired_queue(queue)}) {
        auto const is_in_doubt = [&routes, seen = std::uint64_t{0},
                                  routed](transfer::MessageView const& message) mutable {
            return ++seen > routed && may_have_taken(routes, message.delivery().routing_key);
        };
        if (await_release(pair.standby(), {vhost, source}, [&] { options.release(key); }) > (is_whole ? 0 : routed)) {
            kept += fill_unrouted(pair.standby(), vhost,
                                  {.from = source,
                                   .to = unrouted_queue(queue),
                                   .copy = !is_whole,
                                   .compared = true,
                                   .selection = is_whole ? transfer::Selection() : transfer::Selection::by(is_in_doubt),
                                   .keys = transfer::Keys::kept,
                                   .edit_properties = original_properties});
        }
        routed = 0;
    }
    if (kept > 0) {
        pair.session().console.warn(
            fmt::format("{} {}; see {} at {}", base::counted(kept, "message"),
                        is_whole ? fmt::format("may have been in queue \"{}\" when it was deleted", queue)
                                 : "may have reached no queue after a binding was deleted",
                        queue_title(vhost, unrouted_queue(queue)), pair.standby().title()));
    }
}

/// Whether the active site still has every message that the queue's link has taken, or has finished with it.
bool has_originals(SiteFacts const* active, Slot slot, QueueKey const& queue)
{
    if (active == nullptr || !active->vhosts.contains(queue.first)) {
        return false;
    }
    auto const& vhost = active->vhosts.at(queue.first);
    return vhost.is_anchored && deleted_routes(*vhost.model, slot, queue.second).empty();
}

} // namespace

Unbound unbound_links(SiteFacts const& active, SiteFacts const& standby, Record const& record)
{
    Unbound unbound;
    for (auto const& [name, vhost] : standby.vhosts) {
        if (!record.vhosts.contains(name) || !active.vhosts.contains(name)) {
            continue;
        }
        auto const& model = *active.vhosts.at(name).model;
        for (auto const& copies : vhost.model->topology().queues) {
            if (auto const queue = original_queue(copies.name);
                !queue.empty() && model.exchange(link_exchange(record.active, queue)) != nullptr) {
                if (auto routes = deleted_routes(model, record.active, queue); !routes.empty()) {
                    unbound[{name, queue}] = std::move(routes);
                }
            }
        }
    }
    return unbound;
}

Unbound read_unbound(Site& standby, std::uint64_t epoch)
{
    Unbound unbound;
    auto const text = standby.parameter(k_unbound_parameter);
    if (!text) {
        for (auto const& queue : read_trim_report(standby, epoch).value_or(TrimReport{}).unbound) {
            unbound[queue].emplace("fanout", "");
        }
        return unbound;
    }
    try {
        auto const json = base::required_json<nlohmann::json>(*text);
        return json.at("epoch") == epoch ? json.at("links").get<Unbound>() : unbound;
    } catch (nlohmann::json::exception const&) {
        base::fail(base::ExitCode::data, R"({}: cannot read the global parameter "{}")", standby.title(),
                   k_unbound_parameter);
    }
}

void write_unbound(Site& standby, std::uint64_t epoch, Unbound const& unbound)
{
    using nlohmann::json;
    auto links = json::array();
    for (auto const& [queue, routes] : unbound) {
        auto list = json::array();
        for (auto const& [type, key] : routes) {
            list.push_back(json::array({type, key}));
        }
        links.push_back(json::array({json::array({queue.first, queue.second}), list}));
    }
    standby.set_parameter(k_unbound_parameter, base::json_text(json{{"epoch", epoch}, {"links", links}}));
}

Unbound mark_unbound(Pair& pair, Unbound const& more)
{
    auto unbound = read_unbound(pair.standby(), pair.record().epoch);
    std::erase_if(unbound, [&](auto const& one) { return !pair.record().vhosts.contains(one.first.first); });
    for (auto const& [queue, routes] : more) {
        unbound[queue].insert_range(routes);
    }
    write_unbound(pair.standby(), pair.record().epoch, unbound);
    return unbound;
}

void keep_only_copies(Pair& pair, Unbound& unbound, KeepOptions const& options)
{
    auto const slot = pair.record().active;
    std::vector<QueueKey> linked;
    for (auto const& key : unbound | std::views::keys) {
        auto const vhost = options.active.vhosts.find(key.first);
        if (vhost != options.active.vhosts.end() &&
            vhost->second.model->exchange(link_exchange(slot, key.second)) != nullptr &&
            stale_taps(*vhost->second.model, slot, key.second).empty()) {
            linked.push_back(key);
        }
    }
    // A probe arrives behind all that the buffer holds.
    auto const drained = probe({pair.active(), pair.standby(), slot}, linked, options.probe_timeout);
    for (auto const& key : drained | std::views::keys) {
        keep_copies(pair, key, unbound.at(key), options);
        unbound.erase(key);
        write_unbound(pair.standby(), pair.record().epoch, unbound);
    }
}

std::vector<topology::Obstacle> only_copy_obstacles(Pair& pair, Deletions const& deletions)
{
    auto const active = pair.slot_of(pair.active());
    std::vector<topology::Obstacle> obstacles;
    auto const consider = [&](Slot slot, QueueKey const& queue) {
        auto& site = slot == active ? pair.active() : pair.standby();
        auto const listed = total_of(deletions.sites.at(slot)->vhosts.at(queue.first).readings, queue.second);
        auto const messages = std::max<std::uint64_t>(listed.value_or(0), site.ready_in(queue.first, queue.second));
        bool const has_vhost =
            deletions.sites.at(active) != nullptr && deletions.sites.at(active)->vhosts.contains(queue.first);
        if (messages > 0 || !listed) {
            obstacles.push_back(
                {k_only_copies_key,
                 fmt::format("{} at {} may hold the only copies of {}", queue_title(queue.first, queue.second),
                             site.title(), messages > 0 ? base::counted(messages, "message") : "its messages"),
                 fmt::format("To keep them, run `{}`.",
                             has_vhost ? move_back_command({site.name(), pair.active().name()}, queue, "QUEUE")
                                       : fmt::format("rmqha --context {} --vhost {} queue purge {} --save FILE",
                                                     base::shell_word(site.name()), base::shell_word(queue.first),
                                                     base::shell_word(queue.second)))});
        }
    };
    auto const marked = pair.is_member(pair.standby()) ? read_unbound(pair.standby(), pair.record().epoch) : Unbound{};
    for (auto const& change : deletions.links) {
        QueueKey const owner{change.vhost, change.queue};
        bool const is_outgoing = change.replicated_queue.starts_with(k_buffer_prefix) == (change.slot == active);
        bool const is_alone = !change.queue.empty() && is_outgoing &&
                              (change.is_orphan || !deletions.kept.contains(owner)) &&
                              (marked.contains(owner) || !has_originals(deletions.sites.at(active), active, owner));
        if (change.deletes_queue() && (is_alone || is_kept_queue(change.replicated_queue))) {
            consider(change.slot, {change.vhost, change.replicated_queue});
        }
    }
    for (auto const& name : deletions.vhosts) {
        auto const& vhosts = deletions.sites.at(other_slot(active))->vhosts;
        for (auto const& queue :
             vhosts.contains(name) ? vhosts.at(name).model->topology().queues : std::vector<topology::Queue>{}) {
            if (is_kept_queue(queue.name)) {
                consider(other_slot(active), {name, queue.name});
            }
        }
    }
    return obstacles;
}

std::string move_back_command(PairNames const& from_and_to, QueueKey const& queue, std::string const& target)
{
    auto const& [from, to] = from_and_to;
    auto const command =
        fmt::format("rmqha --context {} --vhost {} queue move {} {}", base::shell_word(from),
                    base::shell_word(queue.first), base::shell_word(queue.second), base::shell_word(target));
    return from == to ? command
                      : fmt::format("{} --to-context {} --to-vhost {}", command, base::shell_word(to),
                                    base::shell_word(queue.first));
}

} // namespace rmqha::site
