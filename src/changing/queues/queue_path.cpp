#include "queues/queue_path.hpp"

#include "health/snapshots.hpp"
#include "queues/choice.hpp"
#include "queues/counts.hpp"
#include "queues/harms.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/counter.hpp"

#include <algorithm>

namespace rmqha::queues {
namespace {

bool is_about(health::Finding const& finding, QueuePath const& path, std::vector<flow::Problem> const& problems)
{
    auto const& [vhost, name] = path.queue.key;
    auto const& object = finding.object;
    return object == health::Object::of_queue(vhost, name) || codes::depends_on(finding.code, codes::Fact::alarms) ||
           std::ranges::any_of(problems,
                               [&](flow::Problem const& one) {
                                   return one.code == flow::k_messages_unroutable && one.vhost == vhost &&
                                          one.subject == object.text();
                               }) ||
           std::ranges::any_of(path.links(), [&](flow::Link const* link) {
               return link->state != flow::Link::State::running &&
                      (object.text() == owner_label(*link) || finding.cause == owner_label(*link));
           });
}

} // namespace

std::vector<flow::Link const*> QueuePath::links() const
{
    std::vector<flow::Link const*> own;
    for (auto const& link : facts.links) {
        auto const& federated = link.federated;
        bool const feeds_exchange =
            federated && link.vhost == queue.key.first &&
            (federated->kind == topology::Kind::queue
                 ? federated->name == queue.key.second
                 : std::ranges::count(bindings, federated->name, &topology::Binding::source) > 0);
        if (link.source == queue.key || link.target == queue.key || feeds_exchange) {
            own.push_back(&link);
        }
    }
    return own;
}

flow::Exchange const* QueuePath::exchange(std::string const& name) const
{
    auto const found = std::ranges::find_if(facts.exchanges, [&](flow::Exchange const& one) {
        return one.vhost == queue.key.first && one.definition.name == name;
    });
    return found == facts.exchanges.end() ? nullptr : &*found;
}

QueuePath get_queue_path(session::Session& session, std::string const& name, config::Thresholds const& thresholds,
                         base::milliseconds observe, health::LogSource const& logs)
{
    constexpr base::milliseconds k_why_time = std::chrono::seconds(20);
    Choice const choice{.names = {name}, .pattern = {}};
    auto snapshot = health::take_snapshot(session, {.default_deadline = k_why_time,
                                                    .extends = true,
                                                    .traffic = false,
                                                    .flow = health::FlowOptions{.thresholds = thresholds,
                                                                                .observe = observe,
                                                                                .focus = meant_by(session, choice),
                                                                                .with_publishers = true},
                                                    .only_queue = only_queue(session, choice),
                                                    .only_vhost = session.settings().vhost,
                                                    .logs = logs});
    health::Rules const rules{.thresholds = thresholds};
    auto findings = health::findings_of(snapshot, rules);
    auto const report = snapshot.flow;
    auto const recent = snapshot.logs;
    auto const unread = std::ranges::find(snapshot.gaps, std::optional(codes::Fact::logs), &health::Gap::fact);
    auto const logs_gap = unread != snapshot.gaps.end() ? std::optional(*unread) : std::nullopt;
    auto const listed = chosen_queues(session, view_of(std::move(snapshot), rules), choice).front().queue;
    std::vector<Listed> audited{{listed, {}}};
    add_harms(session, audited);
    findings.insert(findings.end(), audited.front().findings.begin(), audited.front().findings.end());

    flow::QueueKey const key{listed.vhost, listed.name};
    auto const examined = report->facts.queues.find(key);
    QueuePath path{.queue = examined != report->facts.queues.end() ? examined->second
                                                                   : flow::Queue{.key = key, .type = listed.type},
                   .facts = report->facts,
                   .limits = flow::Thresholds(thresholds).of(key.first, key.second)};
    path.logs_gap = logs_gap;
    if (recent) {
        path.logs = {.time = recent->time, .errors = health::errors_about(*recent, key.first, key.second)};
        path.logs.is_partial = recent->is_partial;
    }
    path.balance = flow::balance_of(path.queue, path.facts);
    session::Management api(session, session.clock.now() + k_why_time);
    path.bindings = api.get(management::path_of(listed) + "/bindings", topology::read_bindings, "bindings");
    if (auto& queue = path.queue; queue.is_counted && queue.type != "stream" && queue.length() == 0) {
        path.fresh = count_now(session, {listed}).front().total.lower_bound();
        auto const is_bound_to = [&](std::string const& source) {
            auto const* const exchange = path.exchange(source);
            return exchange != nullptr && is_delayed(exchange->definition) &&
                   std::ranges::count(path.bindings, source, &topology::Binding::source) > 0;
        };
        if (std::ranges::any_of(path.bindings, is_bound_to, &topology::Binding::source)) {
            path.delayed = topology::Counter(session, k_why_time).count_delayed(listed.vhost).value_or(path.delayed);
            std::erase_if(path.delayed,
                          [&](auto const& one) { return !is_bound_to(one.exchange) || one.total().is_zero(); });
        }
    }
    for (auto const& finding : findings) {
        if (finding.severity >= health::Severity::warning && is_about(finding, path, report->problems)) {
            path.findings.push_back(finding);
        } else if (finding.severity < health::Severity::warning && flow::is_flow_code(finding.code)) {
            path.gaps.push_back(finding);
        }
    }
    return path;
}

} // namespace rmqha::queues
