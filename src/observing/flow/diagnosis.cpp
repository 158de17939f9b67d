#include "flow/diagnosis.hpp"

namespace rmqha::flow {

std::vector<Problem> diagnose(Evidence const& evidence)
{
    std::vector<Problem> problems;
    add_link_problems(evidence, problems);
    add_consumer_problems(evidence, problems);
    add_limit_problems(evidence, problems);
    add_balance_problems(evidence, problems);
    add_routing_problems(evidence, problems);
    add_disk_problems(evidence, problems);
    add_login_problems(evidence, problems);
    add_usage_problems(evidence, problems);
    merge_failures_into_drops(problems);
    return problems;
}

} // namespace rmqha::flow
