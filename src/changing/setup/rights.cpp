#include "setup/rights.hpp"

#include "base/pattern.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::setup {
namespace {

constexpr std::string_view k_interim_mark = "(?#rmqha: interim)"; // a comment of PCRE

/// Matches what both patterns match, except for the `closed` names. For the broker an empty pattern means "^$".
std::string narrowed(std::string const& before, std::string const& after, std::vector<std::string> const& closed)
{
    auto const anywhere = [](std::string const& pattern) {
        return fmt::format(R"((?=[\s\S]*?(?:{})))", pattern.empty() ? "^$" : pattern);
    };
    return fmt::format("{}^{}{}{}", k_interim_mark, closed.empty() ? "" : "(?!" + base::pattern_for(closed) + ")",
                       anywhere(before), before == after ? "" : anywhere(after));
}

} // namespace

std::map<Identity, PermissionTransition> permission_transitions(Plan const& plan, Desired const& actual,
                                                                std::string const& own_user)
{
    // With the exchanges that are without their topic permissions for a moment, because they are replaced.
    std::map<Identity, std::vector<std::string>> touched;
    std::map<Identity, Change const*> changes;
    std::set<Identity> replaced;
    for (auto const& change : plan.changes) {
        if (auto const& id = subject(change); id.kind == Kind::topic_permission) {
            touched[permission_of(id)];
        } else if (id.kind == Kind::permission) {
            changes[id] = &change;
        } else if (change.action == Action::replace) {
            replaced.insert(id);
        }
    }
    std::ranges::transform(plan.lost, std::inserter(replaced, replaced.end()), &Object::id);
    for (auto const& object : actual.objects) {
        if (auto const& id = object.id;
            id.kind == Kind::topic_permission && replaced.contains({Kind::exchange, id.vhost, {id.names.back()}})) {
            touched[permission_of(id)].push_back(id.names.back());
        }
    }
    std::map<Identity, PermissionTransition> transitions;
    for (auto const& [id, closed] : touched) {
        auto const* const before = find_object(actual.objects, id);
        auto const* const change = changes.contains(id) ? changes.at(id) : nullptr;
        if (id.names.front() == own_user || (change == nullptr && (closed.empty() || before == nullptr))) {
            continue;
        }
        auto& transition = transitions[id];
        transition.is_new = change != nullptr;
        if (change == nullptr || change->action != Action::remove) {
            transition.last = change == nullptr ? *before : change->after;
        }
        if (before != nullptr && !is_interim(*before)) {
            auto& interim = transition.interim.emplace(Object{.id = id});
            for (std::string const right : {"configure", "write", "read"}) {
                interim.fields[right] = canonical(
                    narrowed(text_of(*before, right), transition.last ? text_of(*transition.last, right) : "", closed));
            }
        }
    }
    return transitions;
}

bool is_interim(Object const& permission)
{
    return permission.id.kind == Kind::permission && text_of(permission, "write").starts_with(k_interim_mark);
}

Identity permission_of(Identity const& topic_permission)
{
    return {Kind::permission, topic_permission.vhost, {topic_permission.names.front()}};
}

} // namespace rmqha::setup
