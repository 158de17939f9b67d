#include "setup/ownership.hpp"

#include "management/own_queues.hpp"
#include "management/site_objects.hpp"
#include "setup/pruning.hpp"
#include "setup/topologies.hpp"

#include <algorithm>
#include <iterator>
#include <set>

namespace rmqha::setup {
namespace {

using topology::Owner;

bool has_internal_purpose(Object const& object)
{
    auto const arguments = object.fields.find("arguments");
    return arguments != object.fields.end() && arguments->second.contains("\"x-internal-purpose\":");
}

/// Of a migration that is under way, or was interrupted: it may have all messages of another queue.
bool is_spare_queue(Object const& object)
{
    auto const arguments = object.fields.find("arguments");
    return object.id.kind == Kind::queue && object.id.names.front().ends_with(management::k_spare_suffix) &&
           arguments != object.fields.end() && arguments->second.contains("\"x-rmqha-arguments\":");
}

bool is_of_rmqha(Identity const& id)
{
    return !id.names.empty() && (management::is_site_object(id.names.back()) ||
                                 (id.kind == Kind::exchange && management::is_relay(id.names.back())));
}

Owner owner_by_name(Identity const& id)
{
    return id.kind == Kind::queue ? topology::owner_of({.name = id.names.front()}) : Owner::nobody;
}

/// Moves these objects from one sorted list to the other.
void move_objects(std::set<Identity> const& ids, std::vector<Object>& from, std::vector<Object>& to)
{
    if (ids.empty()) {
        return;
    }
    auto const moved =
        std::stable_partition(from.begin(), from.end(), [&ids](Object const& one) { return !ids.contains(one.id); });
    std::move(moved, from.end(), std::back_inserter(to));
    from.erase(moved, from.end());
    std::ranges::sort(to, {}, &Object::id);
}

} // namespace

bool is_own_parameter(std::string const& name)
{
    return name == "cluster_name" || name == "cluster_tags" || name == "internal_cluster_id" ||
           name == "imported_definition_hash_value";
}

void set_aside_unmanaged(Desired& state, Listing listing)
{
    std::set<Identity> theirs; // bindings are sorted after their ends
    auto const is_theirs = [&](Identity const& end) {
        return theirs.contains(end) || owner_by_name(end) != Owner::nobody ||
               (listing == Listing::complete && end.kind == Kind::queue && find_object(state.objects, end) == nullptr);
    };
    for (auto const& object : state.objects) {
        bool const is_own = listing == Listing::complete && object.id.kind == Kind::global_parameter &&
                            is_own_parameter(object.id.names.front());
        if (object.id.kind == Kind::binding ? std::ranges::any_of(needs_of(object.id), is_theirs)
                                            : is_own || has_internal_purpose(object) || is_of_rmqha(object.id) ||
                                                  is_spare_queue(object) || owner_by_name(object.id) != Owner::nobody) {
            theirs.insert(object.id);
        }
    }
    move_objects(theirs, state.objects, state.unmanaged);
}

void keep_subscriptions(Desired& state)
{
    std::set<Identity> kept;
    for (auto const& object : state.unmanaged) {
        auto const owner = owner_by_name(object.id);
        if (owner == Owner::mqtt || owner == Owner::stomp) {
            if (auto const queue = queue_of(object); queue.durable && !queue.auto_delete && !queue.exclusive) {
                kept.insert(object.id);
            }
        } else if (has_arguments(object.id)) {
            kept.erase(needs_of(object.id).back());
        }
    }
    for (auto const& object : state.unmanaged) {
        if (object.id.kind == Kind::binding && kept.contains(needs_of(object.id).back())) {
            kept.insert(object.id);
        }
    }
    move_objects(kept, state.unmanaged, state.objects);
}

Object const* find_anywhere(Desired const& state, Identity const& id)
{
    auto const* const found = find_object(state.objects, id);
    return found != nullptr ? found : find_object(state.unmanaged, id);
}

bool is_to_exclusive_queue(Identity const& binding, Desired const& state)
{
    auto const* const queue = find_object(state.unmanaged, needs_of(binding).back());
    return queue != nullptr && field_of(*queue, "exclusive") == "true";
}

} // namespace rmqha::setup
