#include "management/users.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "management/fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace rmqha::management {

using nlohmann::json;

namespace {

User user_in(json const& item)
{
    return {.name = text(item, "name"),
            .tags = tags(item),
            .password_hash = text(item, "password_hash"),
            .hashing = text(item, "hashing_algorithm"),
            .is_hash_known = item.contains("password_hash") || truth(item, "has_password") == false};
}

} // namespace

Answer<std::vector<User>> read_users(http::Result const& result)
{
    return list_of<User>(result, user_in);
}

Answer<std::vector<User>> read_users_with_hashes(http::Result const& result,
                                                 std::function<http::Result(std::string const& path)> const& get)
{
    auto answer = read_users(result);
    auto* const users = std::get_if<std::vector<User>>(&answer);
    if (users == nullptr || std::ranges::all_of(*users, &User::is_hash_known)) {
        return answer;
    }
    auto const definitions = get("/api/definitions");
    auto const* const response = std::get_if<http::Response>(&definitions);
    auto const root = base::parsed_json<json>(response == nullptr ? "" : response->body);
    std::map<std::string, User> defined;
    if (auto const* const list = member(root, "users")) {
        for (auto const& item : *list) {
            defined.emplace(text(item, "name"), user_in(item));
        }
    }
    for (auto& user : *users) {
        user = defined.try_emplace(user.name, user).first->second;
    }
    return answer;
}

Answer<std::vector<Listener>> read_listeners(http::Result const& result)
{
    if (auto const* const response = std::get_if<http::Response>(&result);
        response != nullptr && response->body == "[]") {
        return Problem{Problem::Kind::permission,
                       "user lacks the monitoring tag"}; // the overview has no such column then
    }
    auto overview = read_overview(result);
    if (auto const* const problem = problem_of(overview)) {
        return *problem;
    }
    auto listeners = std::get<Overview>(overview).listeners;
    if (listeners.empty()) { // it listens somewhere: we have just asked it
        return Problem{Problem::Kind::not_supported, "this broker does not report its listeners"};
    }
    return listeners;
}

Answer<std::vector<Listener>> read_web_addresses(http::Result const& result)
{
    std::vector<Listener> found;
    auto const look = [&found](json const& node) {
        json const* const contexts = member(node, "contexts");
        if (contexts == nullptr || !contexts->is_array()) {
            return;
        }
        for (auto const& context : *contexts) {
            auto const shown = text(context, "port"); // "15672"; a number in some versions
            std::optional<std::uint64_t> port = number(context, "port");
            if (auto const written = base::parse_integer(shown, 0, 65535)) {
                port = static_cast<std::uint64_t>(*written);
            }
            if (auto address = text(context, "ip"); !address.empty() && port) {
                found.push_back({.node = text(node, "name"),
                                 .protocol = "http",
                                 .port = static_cast<std::uint16_t>(*port),
                                 .address = std::move(address)});
            }
        }
    };
    if (auto problem = for_each_item(result, look)) {
        return *problem;
    }
    return found;
}

std::vector<Listener> corrected(std::vector<Listener> listeners, std::vector<Listener> const& web)
{
    for (auto& listener : listeners) {
        for (auto const& told : web) {
            if (told.node == listener.node && told.port == listener.port) {
                listener.address = told.address;
            }
        }
    }
    return listeners;
}

} // namespace rmqha::management
