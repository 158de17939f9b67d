#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/diagnosis.hpp"
#include "flow/links.hpp"
#include "flow/phrases.hpp"
#include "management/site_objects.hpp"

#include <fmt/format.h>

namespace rmqha::flow {

namespace {

std::string status_text(Link const& link)
{
    if (link.state == Link::State::missing) {
        return "is not running on any node";
    }
    auto const* const state = link.status == "starting" ? "has not connected" : "is down";
    return fmt::format("{} ({}{})", state, link.status, link.error.empty() ? "" : ": " + link.error);
}

Problem shovel_problem(Link const& shovel, Facts const& facts)
{
    Problem problem{.code = k_link_down,
                    .critical = true,
                    .queue = shovel.source,
                    .subject = owner_label(shovel),
                    .vhost = shovel.vhost};
    problem.cause = problem.subject;
    problem.evidence = shovel.source ? fmt::format(R"(its shovel "{}" )", shovel.name) : "the shovel ";
    if (shovel.state == Link::State::blocked) {
        problem.code = k_link_stalled;
        problem.evidence += "is blocked by a resource alarm at its destination";
        problem.remedy = "clear the alarm at the destination; the shovel then continues by itself";
    } else {
        problem.evidence += status_text(shovel);
        problem.remedy = "check that both of its URIs can be reached and accept its login, and that its queues exist; "
                         "it reconnects by itself unless its reconnect-delay is 0";
    }
    auto const waiting = shovel.source ? facts.unconsumed.find(*shovel.source) : facts.unconsumed.end();
    if (waiting != facts.unconsumed.end()) {
        problem.evidence += fmt::format("; {} waiting", base::counted(waiting->second, "message"));
    }
    if (waiting != facts.unconsumed.end() || shovel.state == Link::State::blocked) {
        problem.symptoms = {"QUEUE-BACKLOG", "QUEUE-NO-CONSUMER", k_queue_full, k_message_old, k_link_stalled};
    }
    return problem;
}

/// All links to one upstream fail together.
Problem upstream_problem(std::vector<Link const*> const& links)
{
    auto const& first = *links.front();
    auto const more = links.size() > 1 ? fmt::format("; so are {}", base::counted(links.size() - 1, "more link")) : "";
    auto const list = base::command("rmqha setup list {} --vhost {}",
                                    first.kind == Link::Kind::shovel ? "shovels" : "upstreams", first.vhost);
    auto state = status_text(first);
    auto remedy =
        "check that the upstream's URI can be reached and accepts its login; the link reconnects by itself: " + list;
    if (first.state == Link::State::missing && !first.error.empty()) {
        state = "is missing: " + first.error;
        remedy = "raise the priority of the federation policy, or apply the other one to queues only: " +
                 base::command("rmqha policy list --vhost {}", first.vhost);
    } else if (first.state == Link::State::missing) {
        state = "is missing, though a policy federates it";
        remedy = "define the upstream that the policy names, or correct the policy: " + list;
    } else if (first.error.contains("inequivalent arg")) {
        remedy =
            "its queue at the upstream was declared with other settings: undo the last change of the upstream, and let "
            "the link empty that queue: " +
            list;
    }
    return {.code = k_link_down,
            .critical = true,
            .subject = owner_label(first),
            .evidence = fmt::format("the link of {} {}{}", title_of(*first.federated), state, more),
            .remedy = remedy,
            .vhost = first.vhost};
}

/// This cluster is the upstream: the link runs elsewhere, and shows here only as the consumer of its queue.
void add_abandoned_upstream_queues(Facts const& facts, std::vector<Problem>& out)
{
    for (auto const& [key, messages] : facts.unconsumed) {
        if (topology::owner_of({.name = key.second}) == topology::Owner::federation &&
            !management::is_site_object(key.second)) {
            out.push_back({.code = k_link_down,
                           .critical = true,
                           .queue = key,
                           .evidence = fmt::format("the federation link of the downstream cluster is not connected; "
                                                   "{} waiting",
                                                   base::counted(messages, "message")),
                           .remedy = "check the links of the downstream cluster, which the queue's name shows; if "
                                     "that federation has ended: " +
                                     queue_command("rmqha queue delete", key),
                           .symptoms = {"QUEUE-BACKLOG", "QUEUE-NO-CONSUMER", k_queue_full, k_message_old}});
        }
    }
}

} // namespace

void add_link_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    std::map<std::string, std::vector<Link const*>> upstreams;
    for (auto const& link : evidence.facts.links) {
        if (link.state == Link::State::running) {
            continue;
        }
        if (link.kind == Link::Kind::shovel) {
            out.push_back(shovel_problem(link, evidence.facts));
        } else {
            upstreams[owner_label(link)].push_back(&link);
        }
    }
    for (auto const& [label, links] : upstreams) {
        out.push_back(upstream_problem(links));
    }
    add_abandoned_upstream_queues(evidence.facts, out);
}

} // namespace rmqha::flow
