#include "queues/counts.hpp"

#include "output/console.hpp"
#include "policy/requests.hpp"
#include "topology/behavior.hpp"
#include "topology/counter.hpp"

#include <algorithm>

namespace rmqha::queues {
namespace {

constexpr auto k_count_timeout = std::chrono::seconds(3);

/// The names of those that may be declared.
std::set<std::string> declarable(session::Session& session, std::vector<health::Queue> const& queues)
{
    std::set<std::string> names;
    if (std::ranges::count(queues, "quorum", &health::Queue::type) == 0) {
        return names;
    }
    try {
        session::Management api(session, session.clock.now() + k_count_timeout);
        if (std::ranges::count(api.get(management::path::k_whoami, management::read_whoami, "user").tags,
                               "administrator") == 0) {
            return names;
        }
        auto const& vhost = queues.front().vhost;
        topology::Policies const policies({}, vhost, policy::get_policies(api, vhost));
        for (auto const& queue : queues) {
            if (queue.type == "quorum" &&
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

} // namespace

std::vector<topology::QueueCount> count_now(session::Session& session, std::vector<health::Queue> const& queues)
{
    auto const names = declarable(session, queues);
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

} // namespace rmqha::queues
