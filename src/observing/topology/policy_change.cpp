#include "topology/policy_change.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/units.hpp"
#include "topology/pitfalls.hpp"
#include "topology/stream_age.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

namespace rmqha::topology {

namespace {

using Limit = std::optional<std::int64_t>;

Limit max_age_of(QueueBehavior const& behavior)
{
    return max_age_seconds(behavior.max_age.value_or(""));
}

/// A limit above which a queue discards messages.
struct Threshold {
    char const* key;
    Limit QueueBehavior::*value; ///< null: max-age
    bool at_once;                ///< it applies to the messages that are there

    Limit of(QueueBehavior const& behavior) const
    {
        if (value == nullptr) {
            return max_age_of(behavior);
        }
        return !at_once || behavior.overflow == Overflow::drop_head ? behavior.*value : std::nullopt;
    }
};
constexpr std::array<Threshold, 5> k_thresholds{{{"max-length", &QueueBehavior::max_length, true},
                                                 {"max-length-bytes", &QueueBehavior::max_length_bytes, true},
                                                 {"max-age", nullptr, true},
                                                 {"message-ttl", &QueueBehavior::message_ttl, false},
                                                 {"expires", &QueueBehavior::expires, false}}};

/// Nothing if it cannot be read.
std::optional<policy::Pattern> pattern_of(management::Policy const& policy)
{
    try {
        return policy::Pattern(policy.pattern);
    } catch (base::Error const&) {
        return std::nullopt;
    }
}

policy::PatternIndex index_of(std::vector<management::Policy> const& policies)
{
    return policy::PatternIndex(policies |
                                std::views::transform([](auto const& one) { return std::string_view(one.pattern); }) |
                                std::ranges::to<std::vector>());
}

/// Which policies match the names of which queues and exchanges, before or after their changes.
struct PolicyReach {
    PolicyReach(Topology const& topology, std::vector<policy::Change> const& changes) : versions(topology.policies)
    {
        for (auto const& change : changes) {
            versions.push_back(policy::subject(change));
        }
        auto const patterns = versions | std::views::transform(pattern_of) | std::ranges::to<std::vector>();
        auto const index = index_of(versions);
        std::vector<std::size_t> unreadable; // they may match anything
        std::ranges::copy_if(std::views::iota(0UZ, versions.size()), std::back_inserter(unreadable),
                             [&](std::size_t place) { return !patterns[place]; });
        auto const add = [&](Object const& object) {
            auto places = index.near(object.name);
            places.append_range(unreadable);
            for (auto const place : places) {
                if (auto const& pattern = patterns[place]; !pattern || pattern->matches(object.name)) {
                    objects[policy::identity_of(versions[place])].insert(object);
                    policies[object].insert(policy::identity_of(versions[place]));
                }
            }
        };
        std::ranges::for_each(topology.queues, [&](Queue const& one) { add({Kind::queue, one.name}); });
        std::ranges::for_each(topology.exchanges, [&](Exchange const& one) { add({Kind::exchange, one.name}); });
    }

    std::vector<management::Policy> versions; ///< the identities point into them
    std::map<policy::Identity, std::set<Object>> objects;
    std::map<Object, std::set<policy::Identity>> policies;
};

Topology with_policies(Topology topology, std::vector<management::Policy> policies)
{
    topology.policies = std::move(policies);
    return topology;
}

/// Follows a vhost through the states that changes of its policies lead to.
class PolicyWalk {
public:
    PolicyWalk(Topology const& topology, std::vector<policy::Change> const& changes,
               policy::Checkpoint const& checkpoint)
        : m_changes(changes),
          m_checkpoint(checkpoint),
          m_before(topology),
          m_after(with_policies(topology, policy::applied(topology.policies, changes)))
    {
    }

    PolicyEffects effects()
    {
        for (auto& one : differences(m_before, m_after)) {
            add(std::move(one), "");
        }
        for (auto const& one : m_before.topology().policies) {
            m_now.emplace(policy::identity_of(one), one);
        }
        for (auto const& change : m_changes) {
            auto const identity = policy::identity_of(policy::subject(change));
            m_now.erase(identity);
            if (change.kind != policy::ChangeKind::remove) {
                m_now.emplace(identity, change.after);
            }
            pass(change);
        }
        for (auto& [name, limit] : m_limits) {
            m_effects.limits.push_back(std::move(limit.second));
        }
        return std::move(m_effects);
    }

private:
    void add(Difference difference, char const* prefix)
    {
        if (m_reported.emplace(difference.object, difference.text).second) {
            difference.text.insert(0, prefix);
            m_effects.differences.push_back(std::move(difference));
        }
    }

    /// Those of the policies at this moment that may apply to the objects.
    std::vector<management::Policy> now_at(std::set<Object> const& objects) const
    {
        std::set<policy::Identity> identities;
        for (auto const& object : objects) {
            identities.insert_range(m_reach.policies.at(object));
        }
        std::vector<management::Policy> policies;
        for (auto const& identity : identities) {
            if (auto const found = m_now.find(identity); found != m_now.end()) {
                policies.push_back(found->second);
            }
        }
        return policies;
    }

    /// Looks at the state that `change` leads to. A whole comparison for each state would take too long with thousands
    /// of queues, so it is only made where the state can be more than a mix of the first and the last.
    void pass(policy::Change const& change)
    {
        auto const& topology = m_before.topology();
        auto const& objects = m_reach.objects[policy::identity_of(policy::subject(change))];
        Policies const state(topology.version, topology.vhost, now_at(objects));
        std::set<Object> astray;
        for (auto const& object : objects) {
            m_checkpoint();
            if (object.kind == Kind::queue ? pass(*m_before.queue(object.name), state)
                                           : pass(*m_before.exchange(object.name), state)) {
                astray.insert(object);
            }
        }
        if (&change == &m_changes.back() || (astray.empty() && !m_reroutes)) {
            return;
        }
        Model const now(with_policies(topology, m_now | std::views::values | std::ranges::to<std::vector>()));
        for (auto& one : differences(m_before, now)) {
            if (astray.contains(one.object) || one.key == "dead-letters" || one.key == "alternate-exchange") {
                add(std::move(one), "while the policies are being applied, ");
            }
        }
    }

    /// Whether the queue may behave neither as before nor as in the end.
    bool pass(Queue const& queue, Policies const& state)
    {
        auto const first = m_before.policies().possible_behaviors(queue);
        auto const last = m_after.policies().possible_behaviors(queue);
        auto const now = state.possible_behaviors(queue);
        bool astray = false;
        for (auto const& behavior : now) {
            if (now != first) {
                note_limits(queue, first, behavior);
            }
            astray = astray || std::ranges::count(first, behavior) + std::ranges::count(last, behavior) == 0;
        }
        return astray;
    }

    bool pass(Exchange const& exchange, Policies const& state) const
    {
        auto const routing = [&exchange](Policies const& policies) {
            auto behavior = policies.behavior(exchange);
            return std::pair(std::move(behavior.alternate_exchange), std::move(behavior.federation));
        };
        auto const now = routing(state);
        return now != routing(m_before.policies()) && now != routing(m_after.policies());
    }

    /// Keeps the lowest of each limit. Of the policies that were tied before, the most generous may have applied.
    void note_limits(Queue const& queue, std::vector<QueueBehavior> const& before, QueueBehavior const& now)
    {
        for (auto const& threshold : k_thresholds) {
            auto const limit = threshold.of(now);
            auto const was_higher = [&](QueueBehavior const& one) {
                return !threshold.of(one) || threshold.of(one) > limit;
            };
            if (!limit || std::ranges::none_of(before, was_higher)) {
                continue;
            }
            std::pair const found(*limit, policy::Loss{.vhost = m_before.topology().vhost,
                                                       .queue = queue.name,
                                                       .key = threshold.key,
                                                       .limit = now.max_age && threshold.value == nullptr
                                                                    ? json_of(*now.max_age)
                                                                    : std::to_string(*limit),
                                                       .at_once = threshold.at_once,
                                                       .of_stream = queue.type == "stream"});
            auto& lowest = m_limits.try_emplace({queue.name, &threshold}, found).first->second;
            lowest = found.first < lowest.first ? found : lowest;
        }
    }

    std::vector<policy::Change> const& m_changes;
    policy::Checkpoint const& m_checkpoint;
    Model const m_before;
    Model const m_after;
    PolicyReach m_reach{m_before.topology(), m_changes};
    std::map<policy::Identity, management::Policy> m_now;
    /// An alternate exchange changes: then dead letters may go astray though each object is as before or as in the end.
    bool const m_reroutes = std::ranges::any_of(m_changes, [](policy::Change const& one) {
        return one.before.definition.contains("alternate-exchange") ||
               one.after.definition.contains("alternate-exchange");
    });
    std::set<std::pair<Object, std::string>> m_reported;
    std::map<std::pair<std::string, Threshold const*>, std::pair<std::int64_t, policy::Loss>> m_limits;
    PolicyEffects m_effects;
};

/// The first queue and exchange that the policy points to an exchange that does not exist.
std::vector<Difference> missing_targets(Topology const& topology, policy::Change const& change,
                                        std::vector<Difference> const& differences)
{
    std::vector<Difference> found;
    for (auto const* const key : {"dead-letter-exchange", "alternate-exchange"}) {
        auto const stated = change.after.definition.find(key);
        if (change.kind == policy::ChangeKind::remove || stated == change.after.definition.end()) {
            continue;
        }
        auto const value = base::parsed_json<nlohmann::json>(stated->second);
        auto const name = value.is_string() ? value.get<std::string>() : "";
        if (name.empty() || name.starts_with("amq.") ||
            std::ranges::contains(topology.exchanges, name, &Exchange::name)) {
            continue;
        }
        auto const affected =
            std::ranges::find_if(differences, [&, is_stated = stated_by({change})](Difference const& one) {
                return one.key == key && is_stated(one);
            });
        if (affected != differences.end()) {
            found.push_back(missing_exchange(affected->object, name, topology.vhost));
        }
    }
    return found;
}

} // namespace

PolicyEffects effects_of(Topology const& topology, std::vector<policy::Change> changes,
                         policy::Checkpoint const& checkpoint)
{
    std::erase_if(changes, [&](policy::Change const& one) { return policy::subject(one).vhost != topology.vhost; });
    auto effects = changes.empty() ? PolicyEffects{} : PolicyWalk(topology, changes, checkpoint).effects();
    for (auto const& change : changes) {
        effects.differences.append_range(missing_targets(topology, change, effects.differences));
    }
    return effects;
}

std::function<bool(Difference const&)> stated_by(std::vector<policy::Change> const& changes)
{
    auto const policies = policy::applied({}, changes);
    return [policies, index = index_of(policies),
            patterns = policies | std::views::transform(pattern_of) |
                       std::ranges::to<std::vector>()](Difference const& difference) {
        return std::ranges::any_of(index.near(difference.object.name), [&](std::size_t place) {
            auto const& pattern = patterns[place];
            return policies[place].vhost == difference.vhost && policies[place].definition.contains(difference.key) &&
                   pattern && pattern->matches(difference.object.name);
        });
    };
}

std::set<std::string> relinked_exchanges(Topology const& topology, std::vector<policy::Change> const& changes)
{
    Policies const before(topology.version, topology.vhost, topology.policies);
    Policies const after(topology.version, topology.vhost, policy::applied(topology.policies, changes));
    auto const is_same = [](auto const* one, auto const* other) {
        return one->name == other->name && policy::same_content(*one, *other);
    };
    std::set<std::string> names;
    for (auto const& exchange : topology.exchanges) {
        for (auto const kind : {management::PolicyKind::policy, management::PolicyKind::operator_policy}) {
            if (before.behavior(exchange).federation &&
                !std::ranges::equal(before.best(exchange, kind), after.best(exchange, kind), is_same)) {
                names.insert(exchange.name);
            }
        }
    }
    return names;
}

std::vector<policy::Loss> limits_of(policy::Plan const& plan, std::vector<management::Policy> const& policies,
                                    std::string const& version)
{
    std::map<std::string, Topology> vhosts;
    for (auto const& [queue, before, after] : plan.queues) {
        vhosts.try_emplace(queue.vhost, Topology{.version = version, .vhost = queue.vhost})
            .first->second.queues.push_back(
                {.name = queue.name, .type = queue.type, .exclusive = queue.exclusive, .arguments = queue.arguments});
    }
    for (auto const& one : policies) {
        if (auto const found = vhosts.find(one.vhost); found != vhosts.end()) {
            found->second.policies.push_back(one);
        }
    }
    std::vector<policy::Loss> limits;
    for (auto const& [name, topology] : vhosts) {
        std::ranges::move(effects_of(topology, plan.changes).limits, std::back_inserter(limits));
    }
    return limits;
}

} // namespace rmqha::topology
