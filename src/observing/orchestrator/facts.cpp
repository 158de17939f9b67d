#include "orchestrator/facts.hpp"

#include "base/error.hpp"

namespace rmqha::orchestrator {

runner::SetMember const* Facts::member(std::string const& node) const
{
    auto const found = members.find(node);
    return found == members.end() ? nullptr : &found->second;
}

Facts collect(runner::Runner& runner, std::vector<std::string> const& nodes, Depth depth, base::TimePoint deadline,
              base::Stop const& stop)
{
    Facts facts;
    auto const noting_failure = [&facts](auto const& ask) {
        try {
            ask();
        } catch (base::Error const& error) {
            facts.gap = facts.gap.empty() ? error.what() : facts.gap;
        }
    };
    for (auto const& node : nodes) {
        noting_failure([&] {
            if (&node == nodes.data()) {
                facts.set = runner.stateful_set(node, deadline, stop);
            }
            if (auto member = facts.set ? facts.set->member(runner.pod(node)) : runner::SetMember{};
                member.ordinal >= 0) {
                facts.members.emplace(node, std::move(member));
            }
        });
        noting_failure([&] {
            if (auto container = depth == Depth::containers ? runner.container(node, deadline, stop) : std::nullopt) {
                facts.containers.emplace(node, std::move(*container));
            }
        });
    }
    return facts;
}

} // namespace rmqha::orchestrator
