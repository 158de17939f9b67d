#include "membership/first_administrator.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "management/fields.hpp"
#include "recover/facts.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::membership {

UserTags list_users(runner::Runner& runner, std::string const& node, base::TimePoint deadline, base::Stop const& stop)
{
    auto const listed = base::parsed_json<nlohmann::json>(runner::run_well(
        runner, node, {.argv = {"rabbitmqctl", "list_users", "--formatter", "json"}, .input = {}, .deadline = deadline},
        stop));
    if (!listed.is_array()) {
        throw base::Error(base::ExitCode::protocol, node + ": cannot read the users that rabbitmqctl lists");
    }
    UserTags users;
    for (auto const& user : listed) {
        auto& tags = users[management::text(user, "user")];
        auto const* const found = management::member(user, "tags");
        for (auto const& tag : found != nullptr && found->is_array() ? *found : nlohmann::json::array()) {
            tags.push_back(tag.is_string() ? tag.get<std::string>() : "");
        }
    }
    return users;
}

bool lacks_administrator(UserTags const& users, std::string const& admin)
{
    return users.contains("guest") && std::ranges::none_of(users, [&](auto const& user) {
               return user.first != "guest" && user.first != admin && recover::contains(user.second, "administrator");
           });
}

std::vector<procedure::Command> administrator_commands(UserTags const& users, base::Credentials const& admin,
                                                       std::string const& node)
{
    using Argv = std::vector<std::string>;
    if (admin.user.starts_with('-')) {
        throw base::Error(base::ExitCode::config,
                          fmt::format("user \"{}\": rabbitmqctl would take this name for an option", admin.user),
                          "Choose another name with --admin. Nothing was changed.");
    }
    auto const is_blank = [](char c) { return c == ' ' || c == '\t'; };
    if (!admin.password.empty() && (is_blank(admin.password.front()) || is_blank(admin.password.back()))) {
        throw base::Error(
            base::ExitCode::config,
            fmt::format("user \"{}\": rabbitmqctl would remove the blanks around its password", admin.user),
            "Choose a password that neither begins nor ends with a blank. Nothing was changed.");
    }
    auto const existing = users.find(admin.user);
    bool const exists = existing != users.end();
    // rabbitmqctl reads a password from its input only if it has no other arguments: a variable names the node.
    std::vector<procedure::Command> commands{{.node = node,
                                              .what = Argv{"env", "RABBITMQ_NODENAME=" + node, "rabbitmqctl",
                                                           exists ? "authenticate_user" : "add_user", admin.user},
                                              .input = admin.password + "\n"}};
    if (!exists || existing->second.empty()) {
        commands.push_back({node, Argv{"rabbitmqctl", "set_user_tags", admin.user, "administrator"}});
    } else if (!recover::contains(existing->second, "administrator")) {
        throw base::Error(base::ExitCode::config,
                          fmt::format("user \"{}\" exists, and does not have the tag administrator", admin.user),
                          "Choose another name with --admin. Nothing was changed.");
    }
    return commands;
}

} // namespace rmqha::membership
