#include "policy/order.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <set>

namespace rmqha::policy {
namespace {

constexpr std::size_t k_untouched = std::numeric_limits<std::size_t>::max();

/// A policy as it is before a change, or after it; or one that no change is about.
struct Form {
    Policy const* policy = nullptr;
    std::size_t change = k_untouched; ///< its place in the list
    bool after = false;

    auto operator<=>(Form const&) const = default; // NOLINT(modernize-use-nullptr): there is no pointer
};

/// What may be in force at queues while the changes are made: of each kind the highest priority first, down to one that
/// is always there. Queues alike in this are one to us, so that thousands of them cost no more than a few.
struct Prospect {
    std::vector<Form> policies;
    std::vector<Form> operators;
    std::vector<std::string> keys;

    auto operator<=>(Prospect const&) const = default; // NOLINT(modernize-use-nullptr): likewise
};

/// A prospect with the changes that it depends on.
struct Crossing {
    Prospect const* prospect;
    std::vector<std::size_t> changes;
};

Crossing crossing_of(Prospect const& prospect)
{
    Crossing crossing{.prospect = &prospect, .changes = {}};
    for (auto const* const versions : {&prospect.policies, &prospect.operators}) {
        for (auto const& version : *versions) {
            if (version.change != k_untouched) {
                crossing.changes.push_back(version.change);
            }
        }
    }
    std::ranges::sort(crossing.changes);
    crossing.changes.erase(std::unique(crossing.changes.begin(), crossing.changes.end()), crossing.changes.end());
    return crossing;
}

/// The changes made so far, and those that would cost a queue its keys if they came next.
class Route {
public:
    Route(std::size_t changes, std::set<Prospect> const& prospects) : m_made(changes), m_safe(changes), m_at(changes)
    {
        std::ranges::transform(prospects, std::back_inserter(m_crossings), crossing_of);
        for (auto const& crossing : m_crossings) {
            for (auto const change : crossing.changes) {
                m_at[change].push_back(&crossing);
            }
        }
    }

    bool is_safe(std::size_t change)
    {
        if (!m_safe[change]) {
            m_made[change] = true;
            m_safe[change] =
                std::ranges::all_of(m_at[change], [this](auto const* one) { return keeps_keys(*one->prospect); });
            m_made[change] = false;
        }
        return *m_safe[change];
    }

    void make(std::size_t change)
    {
        m_made[change] = true;
        for (auto const* const crossing : m_at[change]) {
            for (auto const other : crossing->changes) {
                m_safe[other].reset();
            }
        }
    }

private:
    PolicyDefinition const& in_force(std::vector<Form> const& versions) const
    {
        static PolicyDefinition const nothing;
        auto const found = std::ranges::find_if(
            versions, [this](Form const& one) { return one.change == k_untouched || m_made[one.change] == one.after; });
        return found == versions.end() ? nothing : found->policy->definition;
    }

    bool keeps_keys(Prospect const& prospect) const
    {
        auto const& ours = in_force(prospect.policies);
        auto const& operators = in_force(prospect.operators);
        return std::ranges::all_of(prospect.keys,
                                   [&](auto const& key) { return ours.contains(key) || operators.contains(key); });
    }

    std::vector<bool> m_made;
    std::vector<std::optional<bool>> m_safe; ///< nothing: not known since something it depends on was made
    std::vector<Crossing> m_crossings;
    std::vector<std::vector<Crossing const*>> m_at;
};

/// All versions of all policies, ready to be matched.
class Forms {
public:
    Forms(std::vector<Change> const& changes, std::vector<Policy> const& actual, Rules const& rules)
        : m_evaluator(all_of(changes, actual), rules)
    {
        std::map<Identity, std::size_t> places;
        for (std::size_t i = 0; i < changes.size(); ++i) {
            places.emplace(identity_of(subject(changes[i])), i);
        }
        for (auto const& policy : m_evaluator.policies()) {
            auto const found = places.find(identity_of(policy));
            auto& version = m_forms[&policy];
            version.policy = &policy;
            if (found != places.end()) {
                auto const& change = changes[found->second];
                version.change = found->second;
                // A change whose two versions are alike is none.
                version.after = change.kind != ChangeKind::remove && same_content(change.after, policy);
            }
        }
    }

    Prospect prospect_of(Passage const& passage) const
    {
        return {.policies = forms_at(passage.queue, PolicyKind::policy),
                .operators = forms_at(passage.queue, PolicyKind::operator_policy),
                .keys = passage.keys};
    }

private:
    static std::vector<Policy> all_of(std::vector<Change> const& changes, std::vector<Policy> const& actual)
    {
        auto all = actual;
        for (auto const& change : changes) {
            if (change.kind != ChangeKind::remove) {
                all.push_back(change.after);
            }
        }
        return all;
    }

    std::vector<Form> forms_at(PolicyQueue const& queue, PolicyKind kind) const
    {
        std::vector<Form> versions;
        m_evaluator.for_each_candidate(queue, kind, [&](Policy const& policy) {
            versions.push_back(m_forms.at(&policy));
            return versions.back().change != k_untouched;
        });
        return versions;
    }

    Evaluator m_evaluator;
    std::map<Policy const*, Form> m_forms;
};

} // namespace

void put_in_order(std::vector<Change>& changes, std::vector<Policy> const& actual, std::vector<Passage> const& passages,
                  Rules const& rules, Checkpoint const& checkpoint)
{
    Forms const versions(changes, actual, rules);
    std::set<Prospect> prospects;
    for (auto const& passage : passages) {
        checkpoint();
        if (!passage.keys.empty()) {
            prospects.insert(versions.prospect_of(passage));
        }
    }
    Route route(changes.size(), prospects);
    std::vector<std::size_t> left(changes.size());
    std::iota(left.begin(), left.end(), std::size_t{0});
    std::vector<Change> ordered;
    while (!left.empty()) {
        checkpoint();
        auto next = std::ranges::find_if(left, [&route](std::size_t change) { return route.is_safe(change); });
        next = next == left.end() ? left.begin() : next;
        route.make(*next);
        ordered.push_back(changes[*next]);
        left.erase(next);
    }
    changes = std::move(ordered);
}

} // namespace rmqha::policy
