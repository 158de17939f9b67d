#include "procedure/expectations.hpp"

#include "base/advice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::procedure {

void Expectations::add(Step const& taken, Result const& result)
{
    if (!taken.finishing) { // the cluster has changed, and earlier steps may help now
        m_attempts = {{{taken.code, taken.node}, {taken.reason, repeats(taken), {}}}};
    }
    m_last = {taken.code, taken.node};
    m_attempts[m_last] = {taken.reason, repeats(taken) + 1, result};
    m_kept.insert_range(taken.expects.keeps);
}

void Expectations::add_failure()
{
    m_attempts.clear();
    m_last = {};
}

int Expectations::repeats(Step const& step) const
{
    auto const found = m_attempts.find({step.code, step.node});
    return found != m_attempts.end() && found->second.reason == step.reason ? found->second.count : 0;
}

bool Expectations::was_in_vain(Step const& step) const
{
    auto const count = repeats(step);
    return count >= step.expects.tries && (count > 1 || !m_attempts.at({step.code, step.node}).last.has_failed);
}

std::string Expectations::failure_of(Step const& step) const
{
    auto const& said = m_attempts.at({step.code, step.node}).last.said;
    return fmt::format("{}, and the step \"{}\" did not help{}{}", step.reason, step.code, said.empty() ? "" : ": ",
                       said);
}

std::optional<Stuck> Expectations::objection_to(Step const& next) const
{
    for (auto const& node : next.expects.discards) {
        if (m_kept.contains(node)) {
            return Stuck{node,
                         fmt::format("its data was to go on, but the next step, \"{}\", would discard it: {}",
                                     next.code, next.reason),
                         "Nothing more was done. See what has happened, and save the messages that you need, before "
                         "you run the same command again: " +
                             base::command("rmqha failover diagnose")};
        }
    }
    if (m_last == StepKey(next.code, next.node) && was_in_vain(next)) {
        return Stuck{next.node, failure_of(next), "See why: " + base::command("rmqha failover diagnose")};
    }
    return std::nullopt;
}

std::string Expectations::key() const
{
    auto key = fmt::format("{}{}", m_last, m_kept);
    for (auto const& [step, attempts] : m_attempts) {
        key += fmt::format("{}{}{}{}", step, attempts.reason, attempts.count, attempts.last.has_failed);
    }
    return key;
}

} // namespace rmqha::procedure
