#include "setup/pruning.hpp"

#include "setup/topologies.hpp"

#include <algorithm>
#include <set>

namespace rmqha::setup {
namespace {

bool is_of_cluster(Kind kind)
{
    return kind == Kind::vhost || kind == Kind::user || kind == Kind::global_parameter;
}

/// Whether it is a user with the tag "protected" that the files do not have, or one of its permissions. The management
/// API refuses to delete such a user (RabbitMQ 4.2); providers mark their own monitoring user so.
bool is_of_protected_user(Identity const& id, Desired const& desired, Desired const& actual)
{
    if (id.kind != Kind::user && id.kind != Kind::permission && id.kind != Kind::topic_permission) {
        return false;
    }
    Identity const user{.kind = Kind::user, .names = {id.names.front()}};
    auto const* const there = find_object(actual.objects, user);
    return there != nullptr && field_of(*there, "tags").contains(R"("protected")") &&
           find_object(desired.objects, user) == nullptr;
}

} // namespace

bool is_of_broker(Identity const& id)
{
    return (id.kind == Kind::exchange || id.kind == Kind::queue) &&
           (id.names.front().empty() || id.names.front().starts_with("amq."));
}

std::vector<Identity> needs_of(Identity const& id)
{
    auto const named = [&id](Kind kind, std::size_t name) {
        return Identity{.kind = kind, .vhost = id.vhost, .names = {id.names[name]}};
    };
    if (id.kind == Kind::topic_permission) {
        return {named(Kind::exchange, 1)};
    }
    if (id.kind == Kind::binding) {
        return {named(Kind::exchange, 0), named(id.names[1] == "queue" ? Kind::queue : Kind::exchange, 2)};
    }
    return {};
}

std::vector<Identity> owners_of(Identity const& id)
{
    auto owners = id.kind == Kind::binding ? needs_of(id) : std::vector<Identity>{};
    if (id.kind == Kind::permission || id.kind == Kind::topic_permission) {
        owners.push_back({.kind = Kind::user, .names = {id.names.front()}});
    }
    if (id.kind != Kind::vhost && !id.vhost.empty()) {
        owners.push_back({.kind = Kind::vhost, .vhost = id.vhost});
    }
    return owners;
}

std::set<Identity> temporary_objects(Desired const& actual, Desired const& desired)
{
    std::set<Identity> ids; // bindings are sorted after their queues
    for (auto const& object : actual.objects) {
        if (object.id.kind == Kind::queue && find_object(desired.objects, object.id) == nullptr) {
            if (auto const queue = queue_of(object); queue.auto_delete || queue.arguments.contains("x-expires")) {
                ids.insert(object.id);
            }
        } else if (object.id.kind == Kind::binding && ids.contains(needs_of(object.id).back())) {
            ids.insert(object.id);
        }
    }
    return ids;
}

void prune(Desired const& desired, Desired const& actual, PlanOptions const& options, Plan& plan)
{
    std::set<Identity> removed; // kinds are sorted so that owners come first
    auto const temporary = temporary_objects(actual, desired);
    auto wanted = desired.objects.begin();
    for (auto const& object : actual.objects) {
        auto const& id = object.id;
        while (wanted != desired.objects.end() && wanted->id < id) {
            ++wanted;
        }
        bool const in_files = wanted != desired.objects.end() && wanted->id == id;
        bool const covered =
            is_of_cluster(id.kind) ? desired.kinds.contains(id.kind) : desired.covers(id.kind, id.vhost);
        bool const self = (id.kind == Kind::user || id.kind == Kind::permission) && id.names.front() == options.user;
        bool const named = id == options.removed;
        if (named && (self || is_of_broker(id))) {
            plan.obstacles.push_back({title_of(id), self ? "this user is logged in" : "the broker needs it",
                                      self ? "Run this command as another administrator." : "Leave it as it is."});
        }
        bool const stays = in_files || !covered || temporary.contains(id) || is_of_protected_user(id, desired, actual);
        if ((stays && !named) || is_of_broker(id) || self) {
            continue;
        }
        auto const owners = owners_of(id);
        if (std::ranges::any_of(owners, [&](Identity const& owner) { return removed.contains(owner); })) {
            continue;
        }
        if (!named && !options.prune_cluster && (is_of_cluster(id.kind) || !options.prune)) {
            plan.not_in_files.push_back(id);
        } else if (field_of(object, "protected_from_deletion") == "true") {
            plan.obstacles.push_back(
                {title_of(id), "is protected from deletion",
                 named ? "First set protected_from_deletion=false."
                       : "Add it to the file, or first apply protected_from_deletion = false to it."});
        } else {
            removed.insert(id);
            plan.changes.push_back({.action = Action::remove, .before = object});
        }
    }
}

} // namespace rmqha::setup
