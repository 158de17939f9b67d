#include "health/gap_reasons.hpp"

#include "base/broker_tool.hpp"
#include "base/units.hpp"
#include "health/asker.hpp"
#include "health/members.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::health {
namespace {

using management::Problem;

/// The command that gives `user` the tag and keeps those it has: set_user_tags replaces them all.
base::Advice tag_remedy(Answers const& answers)
{
    auto const speakers = speakers_of(answers.nodes);
    auto tags = speakers.empty() ? std::vector<std::string>() : value_of(speakers.front()->whoami)->tags;
    tags.emplace_back("monitoring");
    tags.insert(tags.begin(), answers.user);
    return base::tool_line({"rabbitmqctl", "set_user_tags"}, tags);
}

bool somebody_hangs(Answers const& answers)
{
    return std::any_of(answers.nodes.begin(), answers.nodes.end(),
                       [](NodeAnswers const& node) { return node.login.asked.outcome == Asked::Outcome::silent; });
}

/// A busy broker lists a few thousand queues a second.
std::string more_time(std::uint64_t queues)
{
    constexpr std::uint64_t k_many = 10'000;
    constexpr std::uint64_t k_a_second = 1'000;
    if (queues < k_many) {
        return "allow more time with --deadline";
    }
    return fmt::format("allow more time for {} queues: --deadline {}s", base::format_count(queues),
                       10 + queues / k_a_second);
}

} // namespace

base::Advice remedy_for(Problem const* problem, Answers const& answers)
{
    if (problem == nullptr) {
        return {};
    }
    if (problem->cause == Problem::Cause::tunnel) {
        return problem->hint;
    }
    if (problem->cause == Problem::Cause::certificate) {
        return base::command("rmqha cluster tls check");
    }
    switch (problem->kind) {
    case Problem::Kind::permission:
        return tag_remedy(answers);
    case Problem::Kind::credentials:
        return "use an account that has the monitoring tag";
    case Problem::Kind::unreachable:
        return base::advice("{}; if it uses another port: --node HOST,management=PORT",
                            base::command("rabbitmq-plugins enable rabbitmq_management rabbitmq_prometheus"));
    case Problem::Kind::silent:
        if (somebody_hangs(answers)) {
            return "bring back the silent node first: while it hangs, the other nodes respond slowly";
        }
        return problem->cause == Problem::Cause::not_connected
                   ? "allow more time with --connection-timeout and --deadline"
                   : more_time(queues_counted(answers));
    default:
        return {};
    }
}

} // namespace rmqha::health
