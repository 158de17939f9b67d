#include "safety/gate.hpp"

#include "base/advice.hpp"
#include "base/poll.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "safety/losses.hpp"
#include "safety/observation.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <ranges>

namespace rmqha::safety {

Gate::Gate(session::Session& session, std::set<management::QueueKey> own) : m_session(session), m_own(std::move(own)) {}

StopFacts Gate::complete(StopFacts facts, std::vector<StopQuestion> const& steps)
{
    if (auto& queues = facts.snapshot.queues) {
        std::erase_if(*queues, [&](health::Queue const& queue) { return m_own.contains({queue.vhost, queue.name}); });
    }
    add_uses(m_session, facts, steps);
    for (auto const& [queue, count] : m_disconnections) {
        if (auto const use = facts.uses.find(queue); use != facts.uses.end()) {
            use->second.disconnections = count;
        }
    }
    return facts;
}

Harms Gate::announce(Harms const& harms)
{
    Harms news;
    std::ranges::copy_if(harms, std::back_inserter(news), [&](Objection const& harm) {
        bool const matters = harm.loss || is_deletion(harm) || harm.code == k_delivery_limit ||
                             harm.code == k_consumer_auto_ack || harm.code == k_messages_delayed ||
                             harm.code == k_messages_unroutable;
        return matters && m_announced.emplace(harm.object, harm.code, harm.loss.has_value()).second;
    });
    auto const warn = [&](auto const& is_one, std::size_t most, base::Advice const& rest) {
        std::size_t count = 0;
        for (auto const& harm : news | std::views::filter(is_one)) {
            if (++count <= most) {
                m_session.console.warn(fmt::format("{}: {}", harm.object, harm.reason));
            }
        }
        if (count > most) {
            m_session.console.warn(base::advice("{} {}", base::counted(count - most, "more queue"), rest));
        }
    };
    constexpr std::size_t k_most_losses = 50;
    constexpr std::size_t k_most_risks = 5;
    warn([](Objection const& harm) { return harm.loss.has_value(); }, k_most_losses,
         base::advice("may lose messages; {} lists them", base::command("rmqha failover can-stop NODE --format json")));
    warn([](Objection const& harm) { return !harm.loss && !is_deletion(harm); }, k_most_risks,
         "will be affected without a known loss of messages");
    auto empty = news | std::views::filter([](Objection const& harm) { return !harm.loss && is_deletion(harm); });
    if (auto const count = static_cast<std::size_t>(std::ranges::distance(empty)); count > 0) {
        m_session.console.note(
            fmt::format("{}{} empty and temporary, and will be deleted", empty.front().object,
                        count > 1 ? fmt::format(" and {} are", base::counted(count - 1, "other queue")) : " is"));
    }
    return losses_among(std::move(news));
}

void Gate::record(StopFacts const& facts, StopQuestion const& step)
{
    std::ranges::move(losses_among(harms_of(facts, step)), std::back_inserter(m_losses));
    for (auto const& [queue, use] : facts.uses) {
        if (step.disturbance != Disturbance::alarm && requeues_counted_messages(use, step)) {
            ++m_disconnections[queue];
        }
    }
}

Harms await_consumers(session::Session& session, std::set<std::string> const& accepted,
                      std::function<Harms()> const& observe)
{
    constexpr auto k_stall_time = std::chrono::seconds(12); // two rounds of the broker's statistics
    constexpr auto k_longest_wait = std::chrono::minutes(5);
    auto& clock = session.clock;
    Harms harms;
    std::optional<std::uint64_t> fewest;
    auto progress = clock.now();
    base::poll_until({clock, session.stop, clock.now() + k_longest_wait, std::chrono::seconds(1)}, [&] {
        harms = observe();
        auto const losses = unaccepted(harms, accepted);
        if (losses.empty() || !std::ranges::all_of(losses, [](auto const& one) { return one.loss->has_consumers; })) {
            return true;
        }
        std::uint64_t count = 0;
        for (auto const& one : losses) {
            count += one.loss->messages.lower_bound();
        }
        if (!fewest) {
            session.console.note("waiting for consumers to take " + losses_text(losses));
        }
        if (!fewest || count < *fewest) {
            fewest = count;
            progress = clock.now();
        }
        return clock.now() - progress >= k_stall_time;
    });
    return harms;
}

std::vector<topology::Obstacle> obstacles_of(Harms const& losses)
{
    std::map<std::string, Harms> by_key;
    for (auto const& harm : losses) {
        by_key[key_of(harm.loss->cause)].push_back(harm);
    }
    std::vector<topology::Obstacle> obstacles;
    for (auto const& [key, same] : by_key) {
        auto const& remedy = same.front().remedy;
        obstacles.push_back({key, "this can lose " + losses_text(same),
                             remedy.empty() ? "" : base::advice("To avoid the loss: {}.", remedy)});
    }
    return obstacles;
}

Harms unaccepted(Harms harms, std::set<std::string> const& accepted)
{
    std::erase_if(harms,
                  [&](Objection const& harm) { return !harm.loss || accepted.contains(key_of(harm.loss->cause)); });
    return harms;
}

std::string accept_option(Harms const& losses)
{
    std::set<std::string> keys;
    for (auto const& harm : losses) {
        keys.insert(key_of(harm.loss->cause));
    }
    return fmt::format("--accept {}", fmt::join(keys, ","));
}

} // namespace rmqha::safety
