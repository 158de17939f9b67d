#include "setup/accounts.hpp"

#include "base/file.hpp"
#include "base/json.hpp"
#include "base/random.hpp"
#include "management/password.hpp"
#include "output/console.hpp"
#include "session/management.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::setup {
namespace {

using base::Error;
using base::ExitCode;
using management::User;

/// An existing user keeps its tags. Throws Error(config) when it cannot be the administrator without another.
void check_tags(session::Session& session, User const& existing, Account const& wanted)
{
    auto const has = [&](std::string const& tag) { return std::ranges::count(existing.tags, tag) > 0; };
    if (has(wanted.tag) || has("administrator")) {
        return;
    }
    auto const problem = fmt::format("user \"{}\" exists, and does not have the tag {}", wanted.name, wanted.tag);
    if (wanted.tag == "administrator") {
        throw Error(ExitCode::config, problem, "Choose another name with --admin. Nothing was changed.");
    }
    session.console.warn_incomplete(problem + "; it stays as it is");
}

} // namespace

Account account_for(session::Session& session, std::vector<User> const& users, Account user,
                    PasswordReader const& read_password)
{
    constexpr int k_password_length = 24;
    auto const there = std::ranges::find(users, user.name, &User::name);
    if (std::filesystem::exists(user.file)) {
        user.password = read_password(user.file);
    } else if (there == users.end()) {
        user.password = base::random_word(k_password_length);
        user.is_new = true;
    }
    if (there != users.end() && !user.password.empty() && management::has_password(*there, user.password) == false) {
        throw Error(
            ExitCode::config,
            fmt::format("user \"{}\" exists, and its password is not the one in {}", user.name, user.file.string()),
            "Correct the file, or choose another name. Nothing was changed.");
    }
    if (there != users.end()) {
        check_tags(session, *there, user);
    }
    return user;
}

Desired desired_accounts(std::vector<Account> const& users, ClusterState const& state)
{
    nlohmann::json root{{"users", nlohmann::json::array()}};
    for (auto const& user : users) {
        nlohmann::json entry{{"name", user.name}, {"tags", {user.tag}}};
        if (!user.password.empty()) {
            entry["password"] = user.password;
        }
        root["users"].push_back(entry);
    }
    root["permissions"] = nlohmann::json::array();
    for (auto const& [user, pattern] : {std::pair(users.front(), ".*"), std::pair(users.back(), "^$")}) {
        if (!user.password.empty()) {
            root["permissions"].push_back(
                {{"user", user.name}, {"vhost", "*"}, {"configure", pattern}, {"write", pattern}, {"read", pattern}});
        }
    }
    auto wanted = expanded(parse_setup(base::json_text(root), {.path = "users"}), vhosts_of(state.setup));
    std::set<Identity> existing;
    for (auto const& object : state.setup.objects) {
        existing.insert(object.id);
    }
    std::erase_if(wanted.objects, [&](Object const& object) { return existing.contains(object.id); });
    return wanted;
}

void save_new_passwords(session::Session& session, std::vector<Account> const& users)
{
    for (auto const& user : users) {
        if (user.is_new) {
            base::write_file(user.file, user.password + "\n");
            session.console.note(fmt::format("password of user \"{}\": {}", user.name, user.file.string()));
        }
    }
}

bool delete_guest(session::Session& session, Account const& admin)
{
    base::Credentials const credentials{.user = admin.name, .password = admin.password};
    session::Management api(session, session.settings(), credentials, session.deadline(k_setup_time));
    api.get(management::path::k_whoami, management::read_whoami, fmt::format("login as \"{}\"", admin.name));
    auto const users = api.get(management::path::k_users, management::read_users, "users");
    if (!std::ranges::contains(users, "guest", &User::name)) {
        return false;
    }
    auto const written =
        management::read_written(api.write({.method = "DELETE", .path = "/api/users/guest", .repeatable = true}));
    if (auto const* const problem = management::problem_of(written);
        problem != nullptr && problem->kind != management::Problem::Kind::not_supported) { // else it is gone
        api.fail(*problem, "user \"guest\"");
    }
    return true;
}

} // namespace rmqha::setup
