#include "health/out_of_sight.hpp"

#include "base/utf8.hpp"
#include "flow/collect.hpp"
#include "health/findings.hpp"

#include <algorithm>

namespace rmqha::health {
namespace {

bool lacks_a_lag(Queue const& queue)
{
    return queue.type == "quorum" && std::ranges::any_of(queue.members, [&](std::string const& member) {
               return member != queue.leader && !queue.lags.contains(member);
           });
}

} // namespace

bool needs_counts(std::string const& code)
{
    return codes::depends_on(code, codes::Fact::lengths) && !flow::is_flow_code(code);
}

OutOfSight::OutOfSight(Snapshot const& snapshot)
{
    for (Node const& node : snapshot.nodes) {
        if (!node.up()) {
            m_nodes.insert(base::valid_utf8(node.label()));
        }
    }
    if (snapshot.flow) {
        for (auto const& [vhost, name] : snapshot.flow->facts.unexamined) {
            m_unexamined.insert(base::valid_utf8(Object::of_queue(vhost, name).text()));
        }
        for (auto const& gap : snapshot.flow->gaps) {
            if (gap.kind == flow::Gap::Kind::unsupported && !snapshot.flow->facts.has_statistics) {
                auto const unchecked = codes::needing(gap.fact);
                m_unreported.insert(unchecked.begin(), unchecked.end());
            }
        }
    }
    if (!snapshot.queues) {
        return; // a gap says so
    }
    bool const lags_told =
        std::ranges::any_of(*snapshot.queues, [](Queue const& queue) { return !queue.lags.empty(); });
    for (Queue const& queue : *snapshot.queues) {
        if (!queue.messages) {
            m_uncounted.insert(base::valid_utf8(queue_label(queue)));
        }
        if (lags_told && lacks_a_lag(queue)) {
            m_unlagged.insert(base::valid_utf8(queue_label(queue)));
        }
    }
}

bool OutOfSight::contains(std::string const& code, Object const& object) const
{
    auto const in = [&](std::set<std::string> const& objects) {
        return objects.contains(base::valid_utf8(object.text()));
    };
    if (needs_counts(code)) {
        return in(m_uncounted);
    }
    if (flow::is_flow_code(code) && code != flow::k_link_down) {
        return m_unreported.contains(code) || in(m_unexamined) || in(m_uncounted);
    }
    if (code == "REPLICA-LAGGING") {
        return in(m_unlagged);
    }
    return (code == "DISK-LOW" || code.starts_with("CERTIFICATE-")) && in(m_nodes);
}

bool all_counted(Snapshot const& snapshot)
{
    bool const asked = std::ranges::none_of(
        snapshot.gaps, [](Gap const& gap) { return !gap.skipped && !gap.partial && gap.code == k_backlog; });
    return asked && snapshot.queues && std::ranges::all_of(*snapshot.queues, [&](Queue const& queue) {
               bool const lasts = queue.durable && !queue.auto_delete && !queue.exclusive;
               return queue.messages || (!lasts && snapshot.running.contains(queue.leader));
           });
}

base::Told<bool> known_alarm(Node const& node, base::Told<bool> const& alarm)
{
    return node.up() || alarm == true ? alarm : base::Told<bool>();
}

} // namespace rmqha::health
