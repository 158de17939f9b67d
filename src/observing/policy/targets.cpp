#include "policy/targets.hpp"

#include <algorithm>

namespace rmqha::policy {

bool need_targets(std::vector<management::PolicyQueue> const& queues, std::vector<management::Policy> const& policies)
{
    return std::ranges::any_of(queues,
                               [](auto const& queue) { return queue.arguments.contains("x-dead-letter-exchange"); }) ||
           std::ranges::any_of(policies, [](auto const& policy) {
               return std::ranges::any_of(policy.definition, [](auto const& entry) {
                   return entry.first == "dead-letter-exchange" || entry.first.starts_with("federation-upstream");
               });
           });
}

} // namespace rmqha::policy
