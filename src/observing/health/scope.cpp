#include "health/scope.hpp"

#include "base/error.hpp"
#include "flow/collect.hpp"
#include "health/checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::health {
namespace {

template <typename Item>
bool is_outside(Item const& item, Scope const& scope)
{
    return item.queue ? !scope.has(item.queue->first, item.queue->second)
                      : scope.is_of_queues() || !scope.vhosts.contains(item.vhost);
}

} // namespace

bool Scope::has(std::string const& vhost, std::string const& queue) const
{
    return vhosts.contains(vhost) &&
           (!is_of_queues() || queues.contains(queue) || (pattern && pattern->matches(queue)));
}

std::vector<std::string> default_checks(Scope const& scope)
{
    std::vector<std::string> names{"alarms", "vhosts", "queues", "replicas", "backlog", "consumers", "flow", "links"};
    if (!scope.is_of_queues()) {
        names.emplace_back("limits");
    }
    return names;
}

void narrow(Snapshot& snapshot, Scope const& scope)
{
    auto const is_other = [&scope](std::string const& vhost) { return !scope.vhosts.contains(vhost); };
    if (snapshot.queues) {
        std::erase_if(*snapshot.queues, [&](Queue const& one) { return !scope.has(one.vhost, one.name); });
    }
    for (auto& node : snapshot.nodes) {
        if (node.stopped_vhosts) {
            std::erase_if(*node.stopped_vhosts, is_other);
        }
    }
    if (snapshot.policies) {
        std::erase_if(*snapshot.policies, [&](management::Policy const& one) { return is_other(one.vhost); });
    }
    bool const has_logged_in = std::ranges::any_of(
        snapshot.nodes, [](Node const& one) { return one.amqp.outcome == Asked::Outcome::answered; });
    // Who sees one queue of a vhost, or may log in there, sees all of them.
    bool const sees_all = snapshot.queues && std::ranges::all_of(scope.vhosts, [&](std::string const& vhost) {
                              return std::ranges::count(*snapshot.queues, vhost, &Queue::vhost) > 0 ||
                                     (has_logged_in && vhost == scope.login_vhost) ||
                                     (!snapshot.hidden_vhosts.empty() && !snapshot.hidden_vhosts.contains(vhost));
                          });
    std::erase_if(snapshot.hidden_vhosts, is_other);
    std::erase_if(snapshot.gaps, [&](Gap const& gap) {
        return gap.object.queue().empty() ? sees_all && gap.partial && gap.fact == codes::Fact::queue_list
                                          : !scope.has(gap.object.vhost(), gap.object.queue());
    });
    if (snapshot.flow) {
        auto report = std::make_shared<flow::Report>(*snapshot.flow);
        std::erase_if(report->problems, [&](flow::Problem const& one) {
            bool const may_be_here = !one.queue && one.code == flow::k_messages_dropped; // nodes count these for all
            return is_outside(one, scope) && !may_be_here;
        });
        std::erase_if(report->notes, [&](flow::Note const& one) { return is_outside(one, scope); });
        if (snapshot.queues && std::ranges::count(*snapshot.queues, "stream", &Queue::type) == 0) {
            std::erase_if(report->gaps, [](flow::Gap const& one) { return one.fact == codes::Fact::stream_consumers; });
        }
        snapshot.flow = std::move(report);
    }
    if (snapshot.clients) { // its count of acknowledgements is that of the whole cluster
        snapshot.clients->totals.has_rates = false;
    }
}

void narrow_status(Snapshot& snapshot, Scope const& scope)
{
    narrow(snapshot, scope);
    auto const codes = codes_of(chosen_checks(default_checks(scope)));
    auto const matters = [&codes](std::string const& code) { return codes.contains(code); };
    for (auto& gap : snapshot.gaps) {
        gap.skipped = gap.skipped || (!matters(gap.code) && std::ranges::none_of(gap.also, matters));
    }
}

void require_queues(Snapshot const& snapshot, Scope const& scope)
{
    if (!snapshot.queues || !snapshot.hidden_vhosts.empty()) {
        return; // a gap says why
    }
    auto const place = fmt::format(R"(vhost "{}")", fmt::join(scope.vhosts, R"(" or ")"));
    base::Advice const hint =
        base::advice("See `{}`, or choose the vhost with --only-vhost.", base::command("rmqha queue list"));
    for (auto const& name : scope.queues) {
        if (std::ranges::count(*snapshot.queues, name, &Queue::name) == 0) {
            throw base::Error(base::ExitCode::no, fmt::format(R"(no queue "{}" in {})", name, place), hint);
        }
    }
    if (scope.pattern && snapshot.queues->empty()) {
        throw base::Error(base::ExitCode::no, fmt::format("no queue in {} matches", place), hint);
    }
}

} // namespace rmqha::health
