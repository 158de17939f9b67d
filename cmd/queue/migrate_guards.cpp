#include "cmd/queue/migrate_guards.hpp"

#include "cmd/queue/broker_site.hpp"
#include "migration/bindings.hpp"
#include "migration/in_place.hpp"
#include "migration/in_place_policies.hpp"

#include "base/units.hpp"
#include "policy/requests.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

/// What is sent through the default exchange cannot be redirected. A queue without bindings has no other messages.
void check_direct_publishes(Context& context, migration::Site& site, std::string const& queue,
                            base::Told<bool> const& seen)
{
    auto const spare = migration::spare_name(queue); // has the bindings after an interruption
    bool const bound = !site.bindings(queue).empty() || (site.find(spare) && !site.bindings(spare).empty());
    if (!bound || seen == true) {
        throw base::Error(base::ExitCode::no,
                          fmt::format("queue \"{}\" receives its messages through the default exchange", queue),
                          "Those sent while the queue is replaced would be lost. Pause the publishers and add --accept "
                          "default-exchange, or use --to-vhost.");
    }
    if (!seen) {
        context.console.warn(fmt::format("{}: not known whether publishers use the default exchange; what they send "
                                         "while the queue is replaced would be lost",
                                         queue));
    }
}

} // namespace

void check_in_place(Context& context, migration::Plan const& plan, std::vector<std::string> const& queues,
                    std::set<std::string> const& accepted)
{
    session::Management api(context, std::chrono::seconds(30));
    BrokerSite site(context);
    policy::Evaluator const evaluator(policy::get_policies(api, context.settings().vhost), policy::get_rules(api));
    for (auto const& one : plan.queues) {
        auto const& queue = one.facts->queue;
        if (std::ranges::find(queues, queue.name) == queues.end()) {
            continue;
        }
        if (auto const consumers = site.consumers(queue.name); consumers > 0) {
            throw base::Error(
                base::ExitCode::no,
                fmt::format("queue \"{}\" has {}", queue.name, base::counted(consumers, "consumer")),
                "The messages that they work on would be lost. Stop them, and start them again afterwards; "
                "or use --to-vhost.");
        }
        if (!accepted.contains("default-exchange")) {
            auto const answer = api.get(management::path_of("/api/queues", queue.vhost, queue.name));
            check_direct_publishes(context, site, queue.name, migration::read_direct_publishes(answer));
        }
        migration::check_spare_policies(queue, evaluator);
        if (!accepted.contains("policy")) {
            migration::check_split_policies(queue, plan, evaluator);
        }
    }
}

} // namespace rmqha::cmd
