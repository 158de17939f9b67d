#include "safety/replicas.hpp"

#include "base/advice.hpp"
#include "base/poll.hpp"
#include "base/units.hpp"
#include "health/findings.hpp"
#include "health/snapshots.hpp"
#include "management/own_queues.hpp"
#include "output/console.hpp"
#include "output/wait_reporter.hpp"
#include "queues/members.hpp"
#include "queues/mirror_sync.hpp"
#include "session/management.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::safety {
namespace {

std::size_t usable_replicas(health::Queue const& queue, health::Snapshot const& snapshot)
{
    return static_cast<std::size_t>(
        std::ranges::count_if(queues::copies(queue, snapshot.running, {}), &queues::Copy::good));
}

/// A node may have left the cluster, or a policy changed.
std::size_t possible_replicas(health::Queue const& queue, health::Snapshot const& snapshot)
{
    if (queue.type != "classic") {
        return queue.members.size();
    }
    auto const wanted = static_cast<std::size_t>(queue.wanted_replicas.value_or(1)); // counts all nodes of the context
    return snapshot.members ? std::min(wanted, snapshot.members->size()) : wanted;
}

} // namespace

Replicas replicas_of(health::Snapshot const& snapshot)
{
    Replicas replicas;
    if (!snapshot.queues) {
        return replicas;
    }
    for (auto const& queue : *snapshot.queues) {
        if (auto const count = usable_replicas(queue, snapshot); count > 1 && !management::is_own_queue(queue.name)) {
            replicas[{queue.vhost, queue.name}] = count;
        }
    }
    return replicas;
}

std::vector<health::Queue const*> weaker_queues(Replicas const& before, health::Snapshot const& now)
{
    std::vector<health::Queue const*> weaker;
    if (!now.queues) {
        return weaker;
    }
    for (auto const& queue : *now.queues) {
        auto const had = before.find({queue.vhost, queue.name});
        if (had == before.end()) {
            continue;
        }
        // Without the policies, or while its node is down, it is not known how many mirrors a queue should have.
        bool const is_known = queue.type != "classic" || (now.policies && now.running.contains(queue.leader));
        auto const expected = is_known ? std::min(had->second, possible_replicas(queue, now)) : had->second;
        if (usable_replicas(queue, now) < expected) {
            weaker.push_back(&queue);
        }
    }
    return weaker;
}

std::string MirrorSync::advance(std::vector<health::Queue const*> const& queues)
{
    constexpr std::size_t k_at_once = 20;
    constexpr auto k_repeat = std::chrono::seconds(10); // a mirror may have joined after the last request
    std::size_t running = 0;
    auto api = session::Management::unstoppable(m_session, k_repeat);
    for (auto const* const queue : queues) {
        if (health::unsynchronised_mirrors(*queue).empty() || ++running > k_at_once) {
            continue;
        }
        auto const now = m_session.clock.now();
        auto const [requested, is_first] = m_requested.try_emplace({queue->vhost, queue->name}, now);
        if (!is_first && now - requested->second < k_repeat) {
            continue;
        }
        requested->second = now;
        m_session.console.detail("synchronising the mirrors of " + health::queue_label(*queue));
        try {
            queues::start_sync(api, *queue);
        } catch (base::Error const& error) {
            return error.what();
        }
    }
    return {};
}

void restore_replicas(session::Session& session, Replicas const& before, RestoreOptions const& options)
{
    if (before.empty()) {
        return;
    }
    constexpr auto k_snapshot_timeout = std::chrono::seconds(20);
    auto& clock = session.clock;
    auto const& stop = options.stop != nullptr ? *options.stop : session.stop;
    health::Snapshots snapshots(
        session,
        {.traffic = false, .stop = &stop, .stream_members = [](management::Queue const& /*stream*/) { return true; }});
    MirrorSync sync(session);
    output::WaitReporter waits(session.console, clock);
    std::string problem;
    std::string refusal;
    bool const restored = base::poll_until({clock, stop, clock.now() + options.timeout, std::chrono::seconds(1)}, [&] {
        auto const snapshot = snapshots.take(clock.now() + k_snapshot_timeout);
        auto const weaker = weaker_queues(before, snapshot);
        if (snapshot.queues && weaker.empty()) {
            return true;
        }
        problem = weaker.empty()
                      ? "the queues cannot be listed: " + snapshot.queues_source
                      : fmt::format("replicas of {} are not back or not synchronised, such as {}",
                                    base::counted(weaker.size(), "queue"), health::queue_label(*weaker.front()));
        if (auto failure = sync.advance(weaker); !failure.empty()) {
            refusal = "; " + failure;
        }
        waits.waiting(problem + refusal);
        return false;
    });
    session.console.clear_progress();
    if (!restored) {
        throw base::Error(base::ExitCode::unavailable, problem + refusal,
                          base::advice("Check them with `{}`. To synchronise mirrors, in each vhost: {}",
                                       base::command("rmqha queue list --all-vhosts --at-risk"),
                                       base::command("rmqha queue sync --all")));
    }
}

} // namespace rmqha::safety
