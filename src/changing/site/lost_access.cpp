#include "site/lost_access.hpp"

#include "base/json.hpp"
#include "setup/state.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::site {
namespace {

std::set<Permission> saved_permissions(Pair& pair)
{
    auto const text = pair.standby().parameter(k_lost_access_parameter);
    if (!text) {
        return {};
    }
    try {
        auto const json = base::required_json<nlohmann::json>(*text);
        return json.at("epoch") == pair.record().epoch ? json.at("permissions").get<std::set<Permission>>()
                                                       : std::set<Permission>{};
    } catch (nlohmann::json::exception const&) {
        base::fail(base::ExitCode::data, R"({}: cannot read the global parameter "{}")", pair.standby().title(),
                   k_lost_access_parameter);
    }
}

bool is_for_same_user(Permission const& one, Permission const& other)
{
    return one.vhost == other.vhost && one.user == other.user;
}

} // namespace

void save_lost_permissions(Pair& pair, FenceScope const& scope)
{
    if (auto const open = open_permissions(pair.standby(), scope); !open.empty()) {
        auto saved = saved_permissions(pair);
        saved.insert_range(open);
        pair.standby().set_parameter(
            k_lost_access_parameter,
            base::json_text(nlohmann::json{{"epoch", pair.record().epoch}, {"permissions", saved}}));
    }
}

std::vector<std::string> lost_access(Pair& pair)
{
    auto const& record = pair.record();
    auto const lost = setup::get_setup(pair.standby().api()).setup;
    auto const active = setup::get_setup(pair.active().api()).setup;
    std::vector<std::string> differences;
    auto const add = [&](std::string const& what, base::Advice const& command = {}) {
        differences.push_back(fmt::format("{} {}; if that still holds, {} at {}", pair.standby().title(), what,
                                          command.empty() ? "do the same" : fmt::format("run `{}`", command.text()),
                                          pair.active().title()));
    };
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
            add(fmt::format("had deleted user \"{}\"", name));
        } else if (field_of(*there, "password_hash") != field_of(*here, "password_hash") ||
                   field_of(*there, "tags") != field_of(*here, "tags")) {
            add(fmt::format("had another password or other tags for user \"{}\"", name));
        }
    }

    auto const open = saved_permissions(pair);
    if (open.empty()) { // a planned switch had fenced it before it was lost
        return differences;
    }
    auto const empty = permissions_in(lost, fence_scope(record, record.standby(), pair.standby().user()));
    for (auto const& one : record.permissions) {
        if (!deleted.contains(one.user) && !open.contains(one) && !std::ranges::binary_search(empty, one)) {
            add(fmt::format(R"(had revoked or changed the permissions of "{}" in vhost "{}")", one.user, one.vhost));
        }
    }
    auto const granted = permissions_in(active, {.vhosts = setup::vhosts_of(active), .exempt = {}});
    for (auto const& one : open) {
        auto const is_same = std::bind_front(is_for_same_user, one);
        if (std::ranges::none_of(record.permissions, is_same) && std::ranges::none_of(granted, is_same)) {
            add(fmt::format(R"(had admitted "{}" to vhost "{}")", one.user, one.vhost), grant_command(one));
        }
    }
    return differences;
}

} // namespace rmqha::site
