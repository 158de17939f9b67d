#include "migration/in_place_policies.hpp"

#include "migration/in_place.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "policy/in_force.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace rmqha::migration {
namespace {

constexpr auto k_no_limit = std::numeric_limits<std::int64_t>::max();

std::int64_t limit_at(management::PolicyQueue const& queue, std::string const& key, policy::Evaluator const& evaluator)
{
    auto const value = policy::value_at(queue, evaluator.effective(queue).definition, key, evaluator.rules());
    return value ? base::parse_integer(*value, 0, k_no_limit).value_or(k_no_limit) : k_no_limit;
}

} // namespace

void check_spare_policies(management::PolicyQueue const& queue, policy::Evaluator const& evaluator)
{
    auto spare = queue;
    spare.name = spare_name(queue.name);
    spare.type = "quorum";
    spare.arguments.clear();
    for (std::string const key : {"expires", "max-length", "max-length-bytes", "message-ttl"}) {
        // No client keeps the spare queue from expiring.
        auto const harmless = key == "expires" ? k_no_limit : limit_at(queue, key, evaluator);
        if (limit_at(spare, key, evaluator) < harmless) {
            throw base::Error(base::ExitCode::no,
                              fmt::format("a policy with the key {} would apply to \"{}\"", key, spare.name),
                              "It could drop messages while they wait there. Exclude that name from the policy first.");
        }
    }
}

void check_split_policies(management::PolicyQueue queue, Plan const& plan, policy::Evaluator const& evaluator)
{
    queue.type = "quorum";
    auto const kept = evaluator.effective(queue).definition;
    for (auto const& split : plan.policies) {
        for (auto const& [key, value] : split.after.definition) {
            if (!kept.contains(key) && std::ranges::binary_search(split.queues, queue.name)) {
                throw base::Error(base::ExitCode::no,
                                  fmt::format(R"(queue "{}" would lose {}: policy "{}" will no longer apply)",
                                              queue.name, key, split.before.name),
                                  "Set the policy that --plan shows, or override with --accept policy.");
            }
        }
    }
}

} // namespace rmqha::migration
