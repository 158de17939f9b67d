#include "site/record.hpp"

#include "base/json.hpp"
#include "base/units.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ranges>

namespace rmqha::site {
namespace {

constexpr int k_record_version = 1;
constexpr std::array<std::string_view, 5> k_phases{"steady", "switching", "opening", "promoting", "promoted"};

} // namespace

void to_json(nlohmann::json& json, Permission const& one)
{
    json = {{"vhost", one.vhost},
            {"user", one.user},
            {"configure", one.configure},
            {"write", one.write},
            {"read", one.read}};
}

void from_json(nlohmann::json const& json, Permission& one)
{
    one = {json.at("vhost"), json.at("user"), json.at("configure"), json.at("write"), json.at("read")};
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Member, id, user, uris)

std::string_view to_string(Phase phase)
{
    return k_phases.at(static_cast<std::size_t>(phase));
}

std::set<std::string> copied_users(Record const& record)
{
    auto users = record.other_users;
    users.insert_range(record.permissions | std::views::transform(&Permission::user));
    return users;
}

void set_permissions(Record& record, std::vector<Permission> permissions)
{
    record.other_users = copied_users(record);
    record.permissions = std::move(permissions);
    for (auto const& permission : record.permissions) {
        record.other_users.erase(permission.user);
    }
}

bool is_newer(Record const& record, Record const& than)
{
    return std::tie(record.epoch, record.decided, record.revision) > std::tie(than.epoch, than.decided, than.revision);
}

std::string record_json(StoredRecord const& stored)
{
    auto const& record = stored.record;
    nlohmann::json json{{"version", k_record_version},
                        {"self", stored.self},
                        {"members", record.members},
                        {"active", record.active},
                        {"epoch", record.epoch},
                        {"decided", base::format_time(record.decided)},
                        {"revision", record.revision},
                        {"phase", to_string(record.phase)},
                        {"needs_hook", record.needs_hook},
                        {"vhost_pattern", record.vhost_pattern},
                        {"queue_pattern", record.queue_pattern},
                        {"vhosts", record.vhosts},
                        {"permissions", record.permissions}};
    if (!record.extra_bcc_pattern.empty()) {
        json["extra_bcc"] = record.extra_bcc_pattern;
    }
    if (record.settled > record.decided) {
        json["settled"] = base::format_time(record.settled);
    }
    if (record.is_open) {
        json["open"] = true;
    }
    if (!record.other_users.empty()) {
        json["other_users"] = record.other_users;
    }
    return base::json_text(json);
}

std::optional<StoredRecord> parse_record(std::string const& text)
{
    try {
        auto const json = base::required_json<nlohmann::json>(text);
        StoredRecord stored;
        auto& record = stored.record;
        json.at("self").get_to(stored.self);
        json.at("members").get_to(record.members);
        json.at("active").get_to(record.active);
        json.at("epoch").get_to(record.epoch);
        json.at("revision").get_to(record.revision);
        json.at("needs_hook").get_to(record.needs_hook);
        json.at("vhost_pattern").get_to(record.vhost_pattern);
        json.at("queue_pattern").get_to(record.queue_pattern);
        record.extra_bcc_pattern = json.value("extra_bcc", "");
        record.other_users = json.value("other_users", record.other_users);
        json.at("vhosts").get_to(record.vhosts);
        json.at("permissions").get_to(record.permissions);
        auto const decided = base::parse_time(json.at("decided").get<std::string>());
        auto const* const phase = std::ranges::find(k_phases, json.at("phase").get<std::string>());
        if (json.at("version") != k_record_version || stored.self > 1 || record.active > 1 || record.vhosts.empty() ||
            !decided || phase == k_phases.end()) {
            return std::nullopt;
        }
        record.is_open = json.value("open", false);
        record.decided = *decided;
        record.settled = base::parse_time(json.value("settled", "")).value_or(record.settled);
        record.phase = static_cast<Phase>(phase - k_phases.begin());
        return stored;
    } catch (nlohmann::json::exception const&) {
        return std::nullopt;
    }
}

} // namespace rmqha::site
