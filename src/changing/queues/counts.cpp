#include "queues/counts.hpp"

#include "output/console.hpp"
#include "policy/requests.hpp"
#include "topology/behavior.hpp"
#include "topology/counter.hpp"

#include <algorithm>

namespace rmqha::queues {
namespace {

constexpr auto k_count_timeout = std::chrono::seconds(3);

/// The names of those that need to be declared, and may be.
std::set<std::string> declarable(session::Session& session, std::vector<health::Queue> const& queues, Counted counted)
{
    std::set<std::string> names;
    auto const needs = [counted](health::Queue const& one) {
        return one.type == "quorum" || counted != Counted::messages;
    };
    if (std::ranges::none_of(queues, needs)) {
        return names;
    }
    try {
        session::Management api(session, session.clock.now() + k_count_timeout);
        // A user for monitoring has no permission to declare, and the broker would log each refusal.
        if (auto const user = api.get(management::path::k_whoami, management::read_whoami, "user");
            user.may_monitor() && !user.is_administrator()) {
            return names;
        }
        auto const& vhost = queues.front().vhost;
        topology::Policies const policies({}, vhost, policy::get_policies(api, vhost));
        for (auto const& queue : queues) {
            if (needs(queue) &&
                !policies
                     .behavior(topology::Queue{.name = queue.name, .type = queue.type, .arguments = queue.arguments})
                     .expires) {
                names.insert(queue.name);
            }
        }
    } catch (base::Error const& error) {
        session.console.detail(error.what());
    }
    return names;
}

/// Its consumers may have taken messages since its last tick.
bool may_hide_messages(health::Queue const& queue, topology::QueueCount const& count)
{
    return queue.type == "quorum" && queue.messages == 0U && !count.total.exact && count.consumers != 0U;
}

void count_after_tick(session::Session& session, std::vector<health::Queue*> const& queues, base::TimePoint since)
{
    session.clock.sleep_until(
        std::min<base::TimePoint>(since + topology::k_tick_time, session.deadline(base::milliseconds::max())),
        session.stop);
    topology::Counter counter(session, k_count_timeout);
    for (auto* const queue : queues) {
        auto const count = counter.count(queue->vhost, queue->name, {.since = since, .declares = false});
        set_lengths(*queue, count);
        if (!count.total.exact && queue->messages == 0U) {
            queue->messages = queue->messages_unacknowledged = std::nullopt;
        }
    }
}

} // namespace

std::vector<topology::QueueCount> count_now(session::Session& session, std::vector<health::Queue> const& queues,
                                            Counted counted)
{
    auto const names = declarable(session, queues, counted);
    topology::Counter counter(session, k_count_timeout);
    std::vector<topology::QueueCount> counts;
    counts.reserve(queues.size());
    for (auto const& queue : queues) {
        counts.push_back(
            counter.count(queue.vhost, queue.name, {.declares = names.contains(queue.name), .lists = false}));
    }
    return counts;
}

void set_lengths(health::Queue& queue, topology::QueueCount const& count)
{
    // A follower reports 0 for a quorum queue, so there only a higher count is news.
    if (count.total.number && count.ready.number &&
        (!count.is_ticked || *count.total.number > queue.messages.lower_bound())) {
        queue.messages = count.total.number;
        queue.messages_ready = count.ready.number;
        queue.messages_unacknowledged = count.unacknowledged;
    }
}

void refresh_counts(session::Session& session, std::vector<Listed*> const& listed, Counted counted)
{
    std::vector<health::Queue*> queues;
    for (auto* const one : listed) {
        if (one->queue.type != "stream" && !one->has("QUEUE-DOWN")) {
            queues.push_back(&one->queue);
        }
    }
    std::vector<health::Queue> copies;
    std::ranges::transform(queues, std::back_inserter(copies), [](auto const* one) { return *one; });
    auto const since = session.clock.now();
    auto const counts = count_now(session, copies, counted);
    std::vector<health::Queue*> doubtful;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        auto const& count = counts[i];
        set_lengths(*queues[i], count);
        // A busy quorum queue can answer with no consumers.
        if (counted != Counted::messages && count.consumers &&
            (!count.is_ticked || *count.consumers > 0 || !queues[i]->consumers)) {
            // And it leaves out those that wait behind a single active one.
            bool const has_standbys = count.is_ticked && queues[i]->arguments.contains("x-single-active-consumer");
            queues[i]->consumers = has_standbys ? std::max(queues[i]->consumers, count.consumers) : count.consumers;
        }
        if (counted == Counted::all_exact && may_hide_messages(*queues[i], count)) {
            doubtful.push_back(queues[i]);
        }
    }
    if (!doubtful.empty()) {
        count_after_tick(session, doubtful, since);
    }
}

} // namespace rmqha::queues
