#include "setup/pending.hpp"

#include "base/encoding.hpp"
#include "base/file.hpp"
#include "setup/export.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/rights.hpp"
#include "setup/state.hpp"

#include <algorithm>
#include <set>

namespace rmqha::setup {

std::filesystem::path pending_file(ClusterState const& cluster)
{
    return base::state_home() / "setup" / ("pending-" + base::percent_encoded(cluster.id) + ".json");
}

std::vector<Object> read_pending(ClusterState const& cluster)
{
    auto const path = pending_file(cluster);
    auto const text = base::read_file(path, base::ExitCode::data);
    return text ? expanded(parse_setup(*text, {.path = path.string(), .of_cluster = true}), {}).objects
                : std::vector<Object>{};
}

void write_pending(ClusterState const& cluster, std::vector<Object> const& objects)
{
    auto const path = pending_file(cluster);
    if (!objects.empty()) {
        base::write_file(path, to_backup({.objects = objects}, cluster.version, cluster.id));
    } else if (std::error_code failed;
               std::filesystem::exists(path, failed) && !std::filesystem::remove(path, failed)) {
        base::fail(base::ExitCode::unavailable, "{}: cannot delete: {}", path.string(), failed.message());
    }
}

std::vector<Object> resume(std::vector<Object> const& pending, Desired& desired, Desired const& actual,
                           PlanOptions const& options)
{
    std::vector<Object> resumed;
    std::vector<Object> added; // bindings are sorted after their ends
    auto const exists = [&](Identity const& id) {
        return is_of_broker(id) && id.kind == Kind::exchange
                   ? true
                   : find_anywhere(actual, id) != nullptr || find_object(desired.objects, id) != nullptr ||
                         find_object(added, id) != nullptr;
    };
    auto const is_unmanaged = [&](Identity const& id) { return find_object(actual.unmanaged, id) != nullptr; };
    for (auto const& object : pending) {
        auto const& id = object.id;
        if (auto const* const there = find_anywhere(actual, id); there != nullptr && !is_interim(*there)) {
            continue;
        }
        if (auto* const wanted = find_object(desired.objects, id)) {
            wanted->fields.insert(object.fields.begin(), object.fields.end());
            resumed.push_back(*wanted);
            continue;
        }
        bool const pruned = (options.prune || options.prune_cluster) && desired.covers(id.kind, id.vhost) &&
                            std::ranges::none_of(needs_of(id), is_unmanaged);
        if (!pruned && std::ranges::all_of(owners_of(id), exists)) {
            added.push_back(object);
            resumed.push_back(object);
        }
    }
    if (!added.empty()) {
        desired.objects.insert(desired.objects.end(), added.begin(), added.end());
        std::ranges::sort(desired.objects, {}, &Object::id);
    }
    return resumed;
}

} // namespace rmqha::setup
