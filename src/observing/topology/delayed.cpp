#include "topology/delayed.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::topology {

Count DelayedMessages::total() const
{
    Count sum{0U, true};
    for (auto const& [node, messages] : by_node) {
        sum = {sum.lower_bound() + messages.lower_bound(), sum.exact && messages};
    }
    return sum;
}

base::Told<std::uint64_t> DelayedMessages::on(std::string const& node) const
{
    auto const found = by_node.find(node);
    return found != by_node.end() ? found->second : by_node.contains("") ? base::Told<std::uint64_t>() : 0U;
}

std::string DelayedMessages::gap() const
{
    for (auto const& [node, messages] : by_node) {
        if (!messages) {
            return node.empty()
                       ? "each node has its own, and the nodes could not be listed, which needs the tag monitoring"
                       : fmt::format("{} has its own, and did not answer or is not among the nodes given", node);
        }
    }
    return {};
}

std::string DelayedMessages::label() const
{
    return fmt::format(R"(exchange "{}" in vhost "{}")", exchange, vhost);
}

Count total_of(std::vector<DelayedMessages> const& exchanges)
{
    Count sum{0U, true};
    for (auto const& one : exchanges) {
        sum = sum + one.total();
    }
    return sum;
}

std::string delayed_text(Count const& count)
{
    auto const known = base::counted(count.lower_bound(), "delayed message");
    return count.exact               ? known
           : count.lower_bound() > 0 ? "at least " + known
                                     : "an unknown number of delayed messages";
}

std::set<std::string> delayed_exchanges_before(Model const& model, std::set<Object> const& objects)
{
    std::set<std::string> found;
    for (auto const& exchange : model.topology().exchanges) {
        if (!is_delayed(exchange)) {
            continue;
        }
        std::vector<Hop> hops;
        model.route({.exchange = exchange.name}, &hops);
        if (objects.contains({Kind::exchange, exchange.name}) ||
            std::ranges::any_of(hops, [&](Hop const& hop) { return objects.contains(hop.destination); })) {
            found.insert(exchange.name);
        }
    }
    return found;
}

std::set<std::string> delayed_exchanges_before(Model const& model, std::set<std::string> const& queues)
{
    std::set<Object> objects;
    for (auto const& name : queues) {
        objects.insert({Kind::queue, name});
    }
    return delayed_exchanges_before(model, objects);
}

} // namespace rmqha::topology
