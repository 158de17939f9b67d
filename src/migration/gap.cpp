#include "migration/gap.hpp"

#include "migration/spare.hpp"

#include <fmt/format.h>

namespace rmqha::migration {

Gap::Gap(topology::Model const& model, Facts const& facts) : m_model(model), m_facts(facts)
{
    for (auto const& queue : model.topology().queues) {
        auto const dead = model.dead_letters(queue);
        if (!dead || !dead->exchange.empty() || original_of(queue)) {
            continue;
        }
        if (dead->routing_key) {
            m_feeders.emplace(*dead->routing_key, queue.name);
            continue;
        }
        // Dead letters keep their key, which then names a queue.
        for (auto const* const binding : model.bindings_to({topology::Kind::queue, queue.name})) {
            auto const* const source = model.exchange(binding->source);
            bool const fixed = source != nullptr && (source->type == "direct" || source->type == "topic") &&
                               binding->routing_key.find_first_of("*#") == std::string::npos;
            m_feeders.emplace(fixed ? binding->routing_key : "", queue.name);
        }
    }
}

std::vector<Reason> Gap::reasons(std::string const& queue) const
{
    std::vector<Reason> found;
    auto const is_bound = [&](std::string const& name) {
        return !m_model.bindings_to({topology::Kind::queue, name}).empty();
    };
    bool const bound = is_bound(queue) || is_bound(spare_name(queue)); // which has the bindings after an interruption
    if (!bound || m_facts.default_exchange_used != false) {
        found.push_back({.verdict = bound ? Verdict::unknown : Verdict::clients,
                         .key = "default-exchange",
                         .text = fmt::format(
                             "{} through the default exchange; those sent while the queue is replaced would be lost",
                             bound ? "it may receive messages" : "it receives its messages"),
                         .remedy = "Pause those publishers, or use --to-vhost."});
    }
    std::set<std::string> feeders;
    for (auto const& key : {queue, std::string()}) {
        for (auto [one, end] = m_feeders.equal_range(key); one != end; ++one) {
            feeders.insert(one->second);
        }
    }
    feeders.erase(queue);
    if (!feeders.empty()) {
        found.push_back(
            {.verdict = Verdict::meaning,
             .key = "dead-letters",
             .text = fmt::format("dead letters of \"{}\" reach it through the default exchange; those that "
                                 "arrive while the queue is replaced would be lost",
                                 fmt::join(feeders, "\", \"")),
             .remedy = "Choose a time when no message can expire or be rejected there, or use --to-vhost."});
    }
    return found;
}

} // namespace rmqha::migration
