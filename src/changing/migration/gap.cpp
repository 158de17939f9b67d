#include "migration/gap.hpp"

#include "migration/spare.hpp"

#include <fmt/format.h>

namespace rmqha::migration {

Gap::Gap(topology::Model const& model, Facts const& facts) : m_model(model), m_facts(facts), m_sources(model) {}

std::vector<Reason> Gap::reasons(std::string const& queue, std::string_view alternative) const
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
                         .remedy = fmt::format("Pause those publishers{}.", alternative)});
    }
    auto feeders = m_sources.by_name(queue);
    feeders.merge(m_sources.by_name(""));
    std::erase_if(feeders, [&](std::string const& one) { return one == queue || original_of(*m_model.queue(one)); });
    if (!feeders.empty()) {
        found.push_back(
            {.verdict = Verdict::meaning,
             .key = "dead-letters",
             .text = fmt::format("dead letters of \"{}\" reach it through the default exchange; those that "
                                 "arrive while the queue is replaced would be lost",
                                 fmt::join(feeders, "\", \"")),
             .remedy = fmt::format("Choose a time when no message can expire or be rejected there{}.", alternative)});
    }
    return found;
}

} // namespace rmqha::migration
