#include "site/lost_access.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "setup/state.hpp"
#include "site/fence.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::site {
namespace {

std::optional<std::vector<std::string>> stored_differences(Pair& pair)
{
    auto const json =
        base::parsed_json<nlohmann::json>(pair.active().parameter(k_lost_access_parameter).value_or("{}"));
    auto const differences = management::texts(json, "differences");
    return differences && management::number(json, "epoch") == pair.record().epoch ? std::optional(*differences)
                                                                                   : std::nullopt;
}

} // namespace

void note_lost_access(Pair& pair)
{
    if (stored_differences(pair)) {
        return;
    }
    auto const& record = pair.record();
    auto const lost = setup::get_setup(pair.standby().api()).setup;
    auto const active = setup::get_setup(pair.active().api()).setup;
    std::vector<std::string> differences;
    std::set<std::string> deleted;
    for (auto const& name : copied_users(record)) {
        setup::Identity const id{.kind = setup::Kind::user, .names = {name}};
        auto const* const there = setup::find_object(lost.objects, id);
        auto const* const here = setup::find_object(active.objects, id);
        if (there == nullptr || here == nullptr) {
            deleted.insert(name);
        }
        if (here == nullptr || name == pair.active().user()) {
            continue;
        }
        if (there == nullptr) {
            differences.push_back(fmt::format("had deleted user \"{}\"", name));
        } else if (field_of(*there, "password_hash") != field_of(*here, "password_hash") ||
                   field_of(*there, "tags") != field_of(*here, "tags")) {
            differences.push_back(fmt::format("had another password or other tags for user \"{}\"", name));
        }
    }
    auto const permissions = permissions_in(lost, fence_scope(record, record.standby(), pair.standby().user()));
    for (auto const& one : record.permissions) {
        // A planned switch may have fenced it before it was lost.
        if (!deleted.contains(one.user) && std::ranges::any_of(permissions, gives_access) &&
            !std::ranges::binary_search(permissions, one)) {
            differences.push_back(
                fmt::format(R"(had revoked or changed the permissions of "{}" in vhost "{}")", one.user, one.vhost));
        }
    }
    pair.active().set_parameter(k_lost_access_parameter,
                                base::json_text(nlohmann::json{{"epoch", record.epoch}, {"differences", differences}}));
}

std::vector<std::string> read_lost_access(Pair& pair)
{
    return stored_differences(pair).value_or(std::vector<std::string>{});
}

} // namespace rmqha::site
