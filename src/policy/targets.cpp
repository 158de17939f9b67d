#include "policy/targets.hpp"

#include <algorithm>

namespace rmqha::policy {

bool have_dead_letters(std::vector<management::PolicyQueue> const& queues,
                       std::vector<management::Policy> const& policies)
{
    return std::ranges::any_of(queues,
                               [](auto const& queue) { return queue.arguments.contains("x-dead-letter-exchange"); }) ||
           std::ranges::any_of(policies,
                               [](auto const& policy) { return policy.definition.contains("dead-letter-exchange"); });
}

} // namespace rmqha::policy
