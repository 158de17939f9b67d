#include "setup/counts.hpp"

#include "release/features.hpp"
#include "setup/state.hpp"

#include <algorithm>
#include <map>

namespace rmqha::setup {

topology::Count count_messages(topology::Counter& counter, Identity const& id, topology::CountOptions const& options)
{
    if (id.kind != Kind::vhost) {
        return counter.count(id.vhost, id.names.front(), options).total;
    }
    auto const delayed = counter.count_delayed(id.vhost); // first: what is due meanwhile is counted in its queue
    auto const counts = counter.count_all(id.vhost, options);
    auto const waiting = delayed ? topology::total_of(*delayed) : topology::Count{};
    return counts && waiting.exact ? topology::total_of(*counts) + waiting : topology::Count{};
}

void count_deletions(session::Session& session, session::Management& api, Plan& plan, std::string const& version)
{
    bool const closes = release::has(version, release::Feature::closes_on_permission);
    for (auto& change : plan.changes) { // a user without a permission has no connection there
        auto const kind = subject(change).kind;
        change.closes_connections =
            closes && (kind == Kind::permission ? change.action != Action::make
                                                : kind == Kind::topic_permission && !is_deletion(change));
    }
    if (std::ranges::none_of(plan.changes,
                             [](Change const& one) { return is_deletion(one) || one.closes_connections; })) {
        return;
    }
    topology::Counter counter(session);
    topology::CountOptions const options{
        .wait = topology::CountOptions::Wait::if_behind, .since = session.clock.now(), .sees_withheld = true};
    std::map<std::string, std::map<std::string, Change*>> queues; // by vhost and name
    for (auto& change : plan.changes) {
        auto const& id = change.before.id;
        if (is_deletion(change) && id.kind == Kind::queue) {
            queues[id.vhost][id.names.front()] = &change;
        } else if (is_deletion(change) && id.kind == Kind::vhost) {
            change.messages = count_messages(counter, id, options);
        }
    }
    auto const hits_connections = [](Change const& one) {
        return one.closes_connections ||
               (is_deletion(one) && (one.before.id.kind == Kind::user || one.before.id.kind == Kind::vhost));
    };
    api.allow(session, k_setup_time);
    add_usage(plan,
              get_usage(api, {.consumers = !queues.empty(),
                              .connections = std::ranges::any_of(plan.changes, hits_connections),
                              .vhost = queues.size() == 1 ? std::optional(queues.begin()->first) : std::nullopt}));
    for (auto const& entry : queues) {
        auto const& changes = entry.second;
        auto const counts =
            counter.count_all(entry.first, options, [&](auto const& name) { return changes.contains(name); });
        for (auto const& [name, count] : counts.value_or(topology::Counter::Counts{})) {
            changes.at(name)->messages = count.total;
        }
    }
    api.allow(session, k_setup_time);
}

} // namespace rmqha::setup
