#include "audit/queue_audit.hpp"

#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "management/site_objects.hpp"
#include "policy/lint.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::audit {

std::vector<health::Finding> harms_of(health::Queue const& queue, std::string const& version,
                                      std::vector<management::Policy> const& policies, policy::Targets const& targets)
{
    std::vector<health::Finding> harms;
    if (management::is_site_queue(queue.name)) {
        return harms;
    }
    auto const add = [&](std::string const& code, Severity severity, std::string evidence, base::Advice remedy) {
        harms.push_back({code, severity, health::queue_object(queue), std::move(evidence), std::move(remedy), code});
    };
    std::vector<management::PolicyQueue> const alone{{.vhost = queue.vhost,
                                                      .name = queue.name,
                                                      .type = queue.type,
                                                      .arguments = queue.arguments,
                                                      .exclusive = queue.exclusive}};
    // Whether a policy or its key is of use anywhere does not show at one queue.
    static std::set<std::string> const k_of_all{"POLICY-SHADOWED", "POLICY-KEY-UNUSED", "POLICY-NOT-APPLIED"};
    for (auto const& found : policy::lint(policy::Evaluator(policies, policy::rules_of(version)), alone, &targets)) {
        if (found.queue == queue.name && !k_of_all.contains(found.code)) {
            add(found.code, found.fills_queue ? Severity::critical : Severity::warning,
                found.pitfall.empty() ? found.text : found.pitfall, found.remedy);
        }
    }
    Facts facts{.version = version, .queues = alone, .policies = policies};
    facts.snapshot.queues = std::vector{queue};
    for (auto const rule : {not_durable, migration_unfinished, stream_segment}) {
        for (auto const& found : rule(facts)) {
            add(found.code, found.severity, found.evidence, found.remedy);
        }
    }
    std::ranges::stable_sort(harms, std::greater(), &health::Finding::severity);
    return harms;
}

} // namespace rmqha::audit
