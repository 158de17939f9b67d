#include "policy/desired.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "management/own_queues.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <tuple>

namespace rmqha::policy {
namespace {

using base::Error;
using base::ExitCode;

/// Where one policy came from, to tell entries that exclude each other.
struct Entry {
    Policy policy;
    std::string place;
    bool by_pattern = false;
};

class Expansion {
public:
    void add(Entry entry)
    {
        auto key = std::tuple(entry.policy.vhost, entry.policy.kind, entry.policy.name);
        auto const found = m_entries.find(key);
        if (found == m_entries.end()) {
            m_entries.emplace(std::move(key), std::move(entry));
        } else if (found->second.by_pattern == entry.by_pattern) {
            base::fail(ExitCode::data, "{}: duplicate \"{}\" in vhost \"{}\", also in {}", entry.place,
                       entry.policy.name, entry.policy.vhost, found->second.place);
        } else if (found->second.by_pattern) {
            found->second = std::move(entry);
        }
    }

    std::vector<Policy> policies() const
    {
        std::vector<Policy> list;
        for (auto const& [key, entry] : m_entries) {
            list.push_back(entry.policy);
        }
        return list;
    }

private:
    std::map<std::tuple<std::string, PolicyKind, std::string>, Entry> m_entries;
};

/// Vhosts that a file names, with the place of the first mention.
class NamedVhosts {
public:
    explicit NamedVhosts(std::vector<std::string> const& there) : m_there(there) {}

    bool exists(std::string const& vhost, std::string const& place)
    {
        bool const found = std::ranges::find(m_there, vhost) != m_there.end();
        if (!found) {
            m_missing.emplace(vhost, place);
            m_first = m_first.empty() ? vhost : m_first;
        }
        return found;
    }

    std::vector<std::string> missing() const
    {
        std::vector<std::string> names;
        std::ranges::transform(m_missing, std::back_inserter(names), [](auto const& one) { return one.first; });
        return names;
    }

    /// For a file that is about nothing else.
    void refuse_missing() const
    {
        if (!m_missing.empty()) {
            throw Error(ExitCode::data, fmt::format("{}: vhost \"{}\" does not exist", m_missing.at(m_first), m_first),
                        "Create the vhost first, get a permission in it, or remove it from the file." +
                            base::did_you_mean(m_first, m_there));
        }
    }

private:
    std::vector<std::string> const& m_there;
    std::map<std::string, std::string> m_missing;
    std::string m_first;
};

} // namespace

bool is_within(DesiredState const& state, std::vector<std::string> const& vhosts)
{
    auto const known = [&](std::string const& vhost) { return std::ranges::find(vhosts, vhost) != vhosts.end(); };
    return std::ranges::all_of(state.vhosts, known) &&
           std::ranges::all_of(state.policies, [&](WantedPolicy const& wanted) {
               return !wanted.vhosts && known(wanted.policy.vhost);
           });
}

Desired expanded(DesiredState const& state, std::vector<std::string> const& vhosts)
{
    std::set<std::string> spoken_for;
    NamedVhosts named(vhosts);
    Expansion expansion;
    for (auto const& wanted : state.policies) {
        if (!wanted.vhosts) {
            if (named.exists(wanted.policy.vhost, wanted.place)) {
                spoken_for.insert(wanted.policy.vhost);
                expansion.add({.policy = wanted.policy, .place = wanted.place});
            }
            continue;
        }
        Pattern const pattern(*wanted.vhosts);
        for (auto const& vhost : vhosts) {
            if (pattern.matches(vhost)) {
                auto policy = wanted.policy;
                policy.vhost = vhost;
                spoken_for.insert(vhost);
                expansion.add({.policy = std::move(policy), .place = wanted.place, .by_pattern = true});
            }
        }
    }
    for (auto const& vhost : state.vhosts) {
        if (named.exists(vhost, "vhosts")) {
            spoken_for.insert(vhost);
        }
    }
    if (spoken_for.empty()) {
        named.refuse_missing();
    }
    return {.policies = expansion.policies(),
            .vhosts = {spoken_for.begin(), spoken_for.end()},
            .missing_vhosts = named.missing()};
}

void keep_vhosts(Desired& desired, std::set<std::string> const& vhosts)
{
    auto const is_other = [&](std::string const& vhost) { return !vhosts.contains(vhost); };
    std::erase_if(desired.policies, [&](Policy const& one) { return is_other(one.vhost); });
    std::erase_if(desired.vhosts, is_other);
    std::erase_if(desired.missing_vhosts, is_other);
}

std::vector<Policy> not_in_file(Desired const& desired, std::vector<Policy> const& actual)
{
    std::set<Identity> wanted;
    std::ranges::transform(desired.policies, std::inserter(wanted, wanted.end()), identity_of);
    std::vector<Policy> rest;
    std::ranges::copy_if(actual, std::back_inserter(rest), [&](Policy const& there) {
        return !wanted.contains(identity_of(there)) && std::ranges::binary_search(desired.vhosts, there.vhost) &&
               !management::is_own_policy(there.name);
    });
    return rest;
}

std::vector<Policy> restorable(std::vector<Policy> actual, std::vector<Change> const& changes, Rules const& rules)
{
    std::set<Identity> changed;
    std::ranges::transform(changes, std::inserter(changed, changed.end()),
                           [](Change const& change) { return identity_of(subject(change)); });
    for (auto& one : actual) {
        if (changed.contains(identity_of(one))) {
            std::erase_if(one.definition, [&](auto const& entry) { return rules.unknown.contains(entry.first); });
        }
    }
    std::erase_if(actual, [](Policy const& one) { return one.definition.empty(); });
    return actual;
}

std::vector<Change> changes_to(Desired const& desired, std::vector<Policy> const& actual, bool prune)
{
    auto changes = changes_between(actual, desired.policies);
    std::erase_if(changes, [&](Change const& change) {
        return management::is_own_policy(subject(change).name) || // older files have them
               (change.kind == ChangeKind::remove &&
                (!prune || !std::ranges::binary_search(desired.vhosts, change.before.vhost)));
    });
    return changes;
}

} // namespace rmqha::policy
