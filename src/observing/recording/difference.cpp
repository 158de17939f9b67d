#include "recording/difference.hpp"

#include "base/units.hpp"
#include "health/checks.hpp"
#include "health/out_of_sight.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

namespace rmqha::recording {
namespace {

std::string queue_label(Queue const& queue)
{
    return fmt::format("queue \"{}\" in vhost \"{}\"", queue.name, queue.vhost);
}

std::string alarm_text(bool alarm)
{
    return alarm ? "alarm" : "no alarm";
}

std::string finding_text(Finding const& finding)
{
    return fmt::format("{}: {}", finding.severity, finding.evidence);
}

std::string policy_text(management::Policy const& policy)
{
    std::vector<std::string> keys;
    for (auto const& [key, value] : policy.definition) {
        keys.push_back(key + "=" + value);
    }
    return fmt::format("\"{}\" {} priority {} {}", policy.pattern, policy.apply_to, policy.priority,
                       fmt::join(keys, " "));
}

/// Pairs what has the same key, in the keys' order; what is on one side only has null on the other.
template <typename Value, typename Key, typename Look>
void pair_up(std::vector<Value> const& before, std::vector<Value> const& after, Key const& key, Look const& look)
{
    std::map<decltype(key(before.front())), std::pair<Value const*, Value const*>> pairs;
    for (auto const& value : before) {
        pairs[key(value)].first = &value;
    }
    for (auto const& value : after) {
        pairs[key(value)].second = &value;
    }
    for (auto const& [ignored, both] : pairs) {
        look(both.first, both.second);
    }
}

/// Whether any node did; else only that they are away is known.
bool answered(Moment const& moment)
{
    return std::ranges::any_of(moment.nodes,
                               [](Node const& node) { return node.state != "down" && node.state != "silent"; });
}

/// What of it health::leaves_open() looks at.
health::Finding gap_of(Finding const& finding)
{
    health::Finding gap;
    gap.code = finding.code;
    gap.also = finding.also;
    gap.partial = finding.partial;
    gap.nodes = finding.nodes;
    return gap;
}

class Comparison {
public:
    Comparison(Moment const& before, Moment const& after)
        : m_before(before), m_after(after), m_answered(answered(before) && answered(after))
    {
        for (auto const* const moment : {&before, &after}) {
            for (Node const& node : moment->nodes) {
                if (!node.address.empty() && node.name != node.address) {
                    m_names[node.address] = node.name;
                }
            }
        }
    }

    Difference result()
    {
        if (!m_before.cluster.empty() && !m_after.cluster.empty() && m_before.cluster != m_after.cluster) {
            add("cluster", "name", m_before.cluster, m_after.cluster);
        }
        nodes();
        findings();
        queues();
        policies();
        return std::move(m_difference);
    }

private:
    void add(char const* what, std::string object, std::string before, std::string after)
    {
        m_difference.changes.push_back({what, std::move(object), std::move(before), std::move(after)});
    }

    /// The node's name where one moment has only its address, as when nobody could tell.
    std::string name_of(std::string const& label) const
    {
        auto const known = m_names.find(label);
        return known == m_names.end() ? label : known->second;
    }

    void not_told(std::string const& what, bool first)
    {
        m_difference.not_compared.push_back(
            fmt::format("{}: not known in the {} snapshot", what, first ? "first" : "second"));
    }

    /// Whether it has been up for less than it should be by now. An uptime can be some seconds old.
    bool has_restarted(Node const& was, Node const& is) const
    {
        constexpr auto k_age = std::chrono::seconds(10);
        auto const between = std::chrono::duration_cast<base::milliseconds>(m_after.time - m_before.time);
        return was.uptime && is.uptime && *is.uptime < between + k_age && *is.uptime + k_age < *was.uptime + between;
    }

    void nodes()
    {
        std::vector<Change> restarts;
        std::vector<Change> versions;
        std::vector<Change> alarms;
        auto const alarm = [&](std::string const& name, char const* of, auto const& was, auto const& is) {
            if (was && is && *was != *is) {
                alarms.push_back({"alarm", fmt::format("{} of {}", of, name), alarm_text(*was), alarm_text(*is)});
            }
        };
        pair_up(
            m_before.nodes, m_after.nodes, [&](Node const& node) { return name_of(node.name); },
            [&](Node const* was, Node const* is) {
                auto const& either = was != nullptr ? *was : *is;
                auto const name = name_of(either.name);
                if ((was == nullptr || is == nullptr) && either.address.empty() && !m_answered) {
                    return; // a member that only others tell of
                }
                if (was == nullptr || is == nullptr || was->state != is->state) {
                    add("node", name, was != nullptr ? was->state : "", is != nullptr ? is->state : "");
                }
                if (was == nullptr || is == nullptr) {
                    return;
                }
                if (has_restarted(*was, *is)) {
                    restarts.push_back({"restart", name, "up for " + base::format_duration(*was->uptime),
                                        "up for " + base::format_duration(*is->uptime)});
                }
                if (!was->version.empty() && !is->version.empty() && was->version != is->version) {
                    versions.push_back({"version", name, was->version, is->version});
                }
                alarm(name, "memory", was->memory_alarm, is->memory_alarm);
                alarm(name, "disk", was->disk_alarm, is->disk_alarm);
            });
        for (auto* const list : {&restarts, &versions, &alarms}) {
            std::move(list->begin(), list->end(), std::back_inserter(m_difference.changes));
        }
    }

    /// Whether nobody could tell at that moment if there was such a finding.
    bool left_open(Moment const& moment, Finding const& finding) const
    {
        auto const text = name_of(finding.object);
        bool const is_node = std::ranges::any_of(moment.nodes, [&](Node const& n) { return name_of(n.name) == text; });
        auto const object = is_node ? health::Object::of_node(text) : health::Object::from_stored_text(text);
        bool const silent = std::ranges::any_of(moment.nodes, [&](Node const& node) {
            return node.state == "silent" && object.node() == name_of(node.name);
        });
        bool const needs_counts = health::needs_counts(finding.code);
        return (silent && !finding.code.starts_with("NODE-")) ||
               std::ranges::any_of(moment.findings, [&](Finding const& other) {
                   return (needs_counts && other.code == "QUEUE-DOWN" && other.object == finding.object) ||
                          (other.severity == "UNKNOWN" && health::leaves_open(gap_of(other), finding.code, object));
               });
    }

    void findings()
    {
        std::map<std::pair<bool, std::string>, std::vector<std::string>> open; // objects, by moment and code
        auto const saw_queues = [](Moment const& moment) { return moment.queues || moment.queues_seen; };
        bool const with_queues = saw_queues(m_before) && saw_queues(m_after);
        if (!m_answered) {
            not_told("findings, except those about nodes", !answered(m_before));
        } else if (!with_queues) {
            not_told("findings about queues", !saw_queues(m_before));
        }
        pair_up(
            m_before.findings, m_after.findings,
            [&](Finding const& finding) { return std::tuple(finding.code, name_of(finding.object)); },
            [&](Finding const* was, Finding const* is) {
                auto const& either = was != nullptr ? *was : *is;
                bool const told = m_answered && (with_queues || !health::about_queues(either.code));
                if (!told && !either.code.starts_with("NODE-")) {
                    return;
                }
                if ((was == nullptr && left_open(m_before, either)) || (is == nullptr && left_open(m_after, either))) {
                    open[{was == nullptr, either.code}].push_back(name_of(either.object));
                    return;
                }
                if (was == nullptr || is == nullptr || was->severity != is->severity) {
                    add("finding", either.code + " " + name_of(either.object), was != nullptr ? finding_text(*was) : "",
                        is != nullptr ? finding_text(*is) : "");
                }
            });
        for (auto const& [which, objects] : open) {
            auto const more = objects.size() > 1 ? fmt::format(" and {} more", objects.size() - 1) : std::string();
            not_told(fmt::format("finding {} {}{}", which.second, objects.front(), more), which.first);
        }
    }

    void queues()
    {
        if (!m_before.queues || !m_after.queues) {
            not_told("queues", !m_before.queues);
            return;
        }
        std::vector<Change> members;
        std::vector<Change> whole;
        pair_up(
            *m_before.queues, *m_after.queues, [](Queue const& queue) { return std::tuple(queue.vhost, queue.name); },
            [&](Queue const* was, Queue const* is) {
                auto const label = queue_label(was != nullptr ? *was : *is);
                if (was == nullptr || is == nullptr || was->type != is->type) {
                    whole.push_back({"queue", label, was != nullptr ? was->type : "", is != nullptr ? is->type : ""});
                    return;
                }
                if (!was->leader.empty() && !is->leader.empty() && was->leader != is->leader) {
                    add("leader", label, was->leader, is->leader);
                }
                // Streams up to RabbitMQ 3.10 do not tell theirs in every answer.
                if (!was->members.empty() && !is->members.empty() && was->members != is->members) {
                    members.push_back({"members", label, fmt::format("{}", fmt::join(was->members, ", ")),
                                       fmt::format("{}", fmt::join(is->members, ", "))});
                }
            });
        for (auto* const list : {&members, &whole}) {
            std::move(list->begin(), list->end(), std::back_inserter(m_difference.changes));
        }
    }

    void policies()
    {
        if (!m_before.policies || !m_after.policies) {
            not_told("policies", !m_before.policies);
            return;
        }
        using management::Policy;
        pair_up(
            *m_before.policies, *m_after.policies,
            [](Policy const& policy) { return std::tuple(policy.vhost, policy.kind, policy.name); },
            [&](Policy const* was, Policy const* is) {
                auto const before = was != nullptr ? policy_text(*was) : "";
                auto const after = is != nullptr ? policy_text(*is) : "";
                if (before != after) {
                    auto const& either = was != nullptr ? *was : *is;
                    bool const own = either.kind == management::PolicyKind::policy;
                    add("policy",
                        fmt::format("{} \"{}\" in vhost \"{}\"", own ? "policy" : "operator policy", either.name,
                                    either.vhost),
                        before, after);
                }
            });
    }

    Moment const& m_before;
    Moment const& m_after;
    bool m_answered;                            ///< at both
    std::map<std::string, std::string> m_names; ///< of nodes by address, as either moment has them
    Difference m_difference;
};

} // namespace

Difference difference_of(Moment const& before, Moment const& after)
{
    return Comparison(before, after).result();
}

} // namespace rmqha::recording
