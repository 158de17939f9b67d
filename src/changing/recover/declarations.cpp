#include "recover/declarations.hpp"

#include "erlang/eval.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::recover {
std::vector<Command> declare_commands(std::vector<ReplicaGroup> const& queues, std::string const& node,
                                      std::string const& gone)
{
    constexpr std::size_t k_batch_size = 40'000; // bytes; quoted twice, it still fits into one argument
    std::vector<std::string> batches;
    auto const add = [&](std::vector<std::string> const& row) {
        bool const is_new = batches.empty() || batches.back().size() > k_batch_size;
        (is_new ? batches.emplace_back("[") : batches.back() += ",") += nlohmann::json(row).dump(-1, ' ', true);
    };
    for (auto const& queue : queues) {
        add({queue.vhost, queue.name, queue.details.definition});
        for (auto const& binding : queue.details.bindings) {
            add({queue.vhost, queue.name, binding.exchange, binding.exchange_definition, binding.key_and_arguments});
        }
    }
    std::vector<Command> commands;
    for (auto const& batch : batches) {
        commands.push_back(
            {node, erlang::eval_command(erlang::k_declare_queues, {gone.empty() ? "none" : gone, batch + "]"})});
    }
    return commands;
}

std::optional<Step> declare_step(Facts const& facts, Tried const& tried)
{
    constexpr int k_attempts = 2;
    auto const& node = facts.serving().front()->name;
    if (facts.undeclared.empty() || tried.times("declare", node) >= k_attempts) {
        return std::nullopt;
    }
    std::vector<ReplicaGroup const*> queues;
    std::ranges::transform(facts.undeclared, std::back_inserter(queues), [](auto const& queue) { return &queue; });
    return Step{.code = "declare",
                .node = node,
                .reason = "an earlier step has deleted " + labels_of(queues),
                .loss = {},
                .commands = declare_commands(facts.undeclared, node),
                .finishing = true,
                .is_checked = true};
}

} // namespace rmqha::recover
