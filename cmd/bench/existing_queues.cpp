#include "cmd/bench/existing_queues.hpp"

#include "cmd/cli/change.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <span>

namespace rmqha::cmd {
namespace {

bool discards(BenchLoadOptions const& options)
{
    return options.consumers > 0 && options.queue.type != workload::QueueType::stream;
}

/// What the load does to the messages and consumers of others.
std::string intrusion_of(BenchLoadOptions const& options, std::string const& queues)
{
    if (!discards(options)) {
        return "publish test messages to " + queues;
    }
    return fmt::format("consume and discard the messages of {}{}", queues,
                       options.producers > 0 ? ", and publish test messages there" : "");
}

} // namespace

std::vector<std::string> agree_on_existing_queues(Context& context, workload::Target const& target,
                                                  BenchLoadOptions& options)
{
    if (!options.queue.names) {
        return {};
    }
    workload::Queues const queues(target, options.queue);
    auto const& used = queues.in_use();
    bool const only_reads = options.producers == 0 && options.queue.type == workload::QueueType::stream;
    bool const cannot_give_back = options.no_ack && options.consumers > 0;
    if (options.takes_foreign || only_reads || (used.empty() && !cannot_give_back)) {
        options.takes_foreign = options.takes_foreign || context.accepted().contains(k_foreign_messages_key);
        return queues.names();
    }
    constexpr std::size_t k_most_named = 10;
    for (auto const& queue : std::span(used).first(std::min(used.size(), k_most_named))) {
        context.console.warn(fmt::format("queue \"{}\" is in use: it has {} and {}", queue.name,
                                         base::counted(queue.messages, "ready message"),
                                         base::counted(queue.consumers, "consumer")));
    }
    if (used.empty()) {
        context.console.warn("with --no-ack, a message of another publisher is lost once it is delivered");
    }
    auto const& names = queues.names();
    auto const title =
        names.size() == 1 ? fmt::format("queue \"{}\"", names.front()) : base::counted(names.size(), "queue");
    ChangePlan plan{.question = intrusion_of(options, title)};
    if (discards(options)) {
        plan.obstacles.push_back({k_foreign_messages_key,
                                  "the load would discard the messages of other publishers in " + title,
                                  "Omit --queue to use a temporary queue."});
    }
    if (!agree_to_step(context, plan)) {
        throw base::Error(base::ExitCode::no, "the load was not started",
                          "Omit --queue to use a temporary queue instead.");
    }
    options.takes_foreign = true;
    return names;
}

} // namespace rmqha::cmd
