#include "recover/given_up.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {

std::string given_up_file(runner::Places const& places)
{
    return places.data + "/rmqha-given-up";
}

std::vector<procedure::Command> record_given_up(Node const& survivor, std::vector<std::string> const& names)
{
    using Argv = std::vector<std::string>;
    auto const file = given_up_file(survivor.places);
    auto const command = [&](Argv argv, std::string input) {
        return procedure::Command{.node = survivor.name,
                                  .what = std::move(argv),
                                  .input = std::move(input),
                                  .offline = survivor.process == runner::ProcessState::stopped};
    };
    if (names.empty()) {
        return {command({"rm", "-f", "--", file}, {})};
    }
    return {command({"dd", "of=" + file, "conv=fsync", "status=none"}, fmt::format("{}", fmt::join(names, " "))),
            command({"chmod", "644", file}, {})}; // a later recovery may log in as RabbitMQ's user
}

std::vector<std::string> given_up_nodes(Facts const& facts)
{
    std::vector<std::string> names;
    for (auto const& survivor : facts.nodes) {
        // With Khepri a stopped survivor cannot tell its members. Then the word of any node counts.
        auto const is_back = [&](std::string const& name) {
            return std::ranges::any_of(facts.nodes, [&](Node const& witness) {
                bool const trusted = survivor.members.empty() || !contains(survivor.gave_up, witness.name);
                return trusted && contains(witness.members, name) && contains(witness.members, survivor.name);
            });
        };
        for (auto const& name : survivor.gave_up) {
            if (!is_back(name) && !contains(names, name)) {
                names.push_back(name);
            }
        }
    }
    return names;
}

base::Told<bool> has_old_data(Facts const& facts, Node const& member)
{
    if (member.uses_khepri()) {
        return false;
    }
    base::Told<bool> is_old = false;
    for (auto const& survivor : facts.nodes) {
        if (!contains(survivor.gave_up, member.name)) {
            continue;
        }
        if (survivor.record_age && member.data_age) {
            return member.data_age >= survivor.record_age;
        }
        is_old.reset();
    }
    return is_old;
}

Facts without(Facts facts, std::vector<std::string> const& names)
{
    std::erase_if(facts.nodes, [&](Node const& node) { return contains(names, node.name); });
    return facts;
}

} // namespace rmqha::recover
