#include "setup/diff.hpp"

#include "management/own_queues.hpp"
#include "setup/ownership.hpp"
#include "setup/password.hpp"
#include "setup/replication.hpp"
#include "setup/secrets.hpp"
#include "setup/tenant.hpp"

#include <algorithm>

namespace rmqha::setup {
namespace {

void add_named_vhosts(DiffSide const& side, std::set<std::string>& vhosts)
{
    auto const* const file = std::get_if<Setup>(&side);
    if (file == nullptr) {
        vhosts.merge(vhosts_of(std::get<Desired>(side)));
        return;
    }
    for (auto const& wanted : file->objects) {
        if (!wanted.vhosts && !wanted.object.id.vhost.empty()) {
            vhosts.insert(wanted.object.id.vhost);
        }
    }
    for (auto const& wanted : file->policies) {
        if (!wanted.vhosts) {
            vhosts.insert(wanted.policy.vhost);
        }
    }
}

/// Without a cluster, a pattern may match vhosts that neither file names: its entry is also compared by itself.
void add_patterns_as_names(Setup& file)
{
    for (std::size_t i = 0, end = file.objects.size(); i < end; ++i) {
        if (file.objects[i].vhosts) {
            auto copy = file.objects[i];
            copy.object.id.vhost = *std::exchange(copy.vhosts, std::nullopt);
            file.objects.push_back(std::move(copy));
        }
    }
    for (std::size_t i = 0, end = file.policies.size(); i < end; ++i) {
        if (file.policies[i].vhosts) {
            auto copy = file.policies[i];
            copy.policy.vhost = *std::exchange(copy.vhosts, std::nullopt);
            file.policies.push_back(std::move(copy));
        }
    }
}

/// `cluster` is the other side, unless that is a file. A queue without a type matches its classic queue, as in a plan.
Desired completed(DiffSide side, std::set<std::string> const& vhosts, Desired const& cluster)
{
    auto const* const file = std::get_if<Setup>(&side);
    auto state = file != nullptr ? expanded(*file, vhosts) : std::get<Desired>(std::move(side));
    set_aside_unmanaged(state, Listing::partial);
    std::erase_if(state.policies.policies, [](auto const& one) { return management::is_own_policy(one.name); });
    auto const is_new = [&cluster](Identity const& id) {
        auto const* const there = find_object(cluster.objects, id);
        return there == nullptr || text_of(*there, "type") != "classic";
    };
    default_to_quorum(state, {}, {.is_new = is_new});
    resolve_queue_types(state);
    for (auto& object : state.objects) {
        if (object.id.kind == Kind::vhost) {
            object.fields.emplace("default_queue_type", "\"classic\"");
        } else if (field_of(object, "password_hash") == "\"\"") {
            object.fields.erase("hashing_algorithm");
        }
        object.fields.erase("properties_key");
    }
    return state;
}

/// If `side` is what a tenant sees, all else is unknown there. Returns whether `other` had any of that.
bool keep_visible(Desired const& side, Desired& other)
{
    auto const size = [&other] { return other.objects.size() + other.policies.policies.size(); };
    auto const before = size();
    if (!side.hidden_kinds.empty()) {
        keep_vhosts(other, vhosts_of(side));
        std::erase_if(other.objects, [&](Object const& one) { return side.hidden_kinds.contains(one.id.kind); });
    }
    return size() < before;
}

/// A password_command was not run, so it matches any password of `other`. Against a cluster, so does a user without a
/// password, as in an export.
void ignore_unstated_passwords(Desired& side, Desired& other, bool is_other_a_cluster)
{
    for (auto& user : side.objects) {
        bool const is_unstated = user.id.kind == Kind::user && !user.fields.contains("password_hash") &&
                                 !user.fields.contains("plain_text_password");
        if (!user.fields.contains("password_command") && !(is_unstated && is_other_a_cluster)) {
            continue;
        }
        user.fields.erase("password_command");
        if (auto* const same = find_object(other.objects, user.id)) {
            for (auto const* const field : {"password_hash", "hashing_algorithm", "plain_text_password"}) {
                same->fields.erase(field);
            }
        }
    }
}

/// Also of the fields that only `before` has.
std::vector<FieldChange> all_differences(Object const& before, Object after)
{
    for (auto const& [name, value] : before.fields) {
        after.fields.emplace(name, value.starts_with('{') ? "{}" : "");
    }
    return masked_differences(before, after);
}

} // namespace

SetupComparison diff_of(DiffSide before, DiffSide after, std::set<std::string> const& only_vhosts)
{
    if (std::holds_alternative<Setup>(before) && std::holds_alternative<Setup>(after)) {
        add_patterns_as_names(std::get<Setup>(before));
        add_patterns_as_names(std::get<Setup>(after));
    }
    std::set<std::string> vhosts;
    add_named_vhosts(before, vhosts);
    add_named_vhosts(after, vhosts);
    Desired const none;
    auto const* const cluster = std::get_if<Desired>(&after);
    bool const begins_with_cluster = std::holds_alternative<Desired>(before);
    auto first = completed(std::move(before), vhosts, cluster != nullptr ? *cluster : none);
    auto second = completed(std::move(after), vhosts, begins_with_cluster ? first : none);
    if (!only_vhosts.empty()) {
        require_visible(only_vhosts, first);
        require_visible(only_vhosts, second);
        require_vhosts(only_vhosts, vhosts);
        keep_vhosts(first, only_vhosts);
        keep_vhosts(second, only_vhosts);
    }
    bool const is_second_cut = keep_visible(first, second);
    bool const is_first_cut = keep_visible(second, first);
    ignore_unstated_passwords(first, second, cluster != nullptr);
    ignore_unstated_passwords(second, first, begins_with_cluster);
    settle_passwords(first.objects, second.objects);
    settle_passwords(second.objects, first.objects);
    SetupComparison compared{.is_partial = is_first_cut || is_second_cut};
    auto& plan = compared.plan;
    for (auto const& object : second.objects) {
        auto const* const old = find_object(first.objects, object.id);
        if (old == nullptr) {
            plan.changes.push_back({.action = Action::make, .after = object});
        } else if (auto fields = all_differences(*old, object); !fields.empty()) {
            plan.changes.push_back(
                {.action = Action::change, .before = *old, .after = object, .fields = std::move(fields)});
        } else {
            ++plan.unchanged;
        }
    }
    for (auto const& object : first.objects) {
        if (find_object(second.objects, object.id) == nullptr) {
            plan.changes.push_back({.action = Action::remove, .before = object});
        }
    }
    compared.policies.changes = policy::changes_between(first.policies.policies, second.policies.policies);
    return compared;
}

} // namespace rmqha::setup
