#include "setup/refusal.hpp"

#include "base/json.hpp"
#include "policy/refusal.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <vector>

namespace rmqha::setup {
namespace {

using nlohmann::json;

bool is_text(json const& value)
{
    return value.is_array() && !value.empty() && std::ranges::all_of(value, [](json const& item) {
               return item.is_number_integer() && item >= '\n' && item < 0x7F;
           });
}

/// ["amqp_error","precondition_failed",[105,110],"none"] as "precondition_failed: in".
std::string words_in(json const& reason)
{
    if (reason.is_string()) {
        return reason.get<std::string>();
    }
    if (is_text(reason)) {
        std::string text;
        for (auto const& letter : reason) {
            text += static_cast<char>(letter.get<int>());
        }
        return text;
    }
    if (!reason.is_array()) {
        return reason.is_null() ? "" : base::json_text(reason);
    }
    std::vector<std::string> parts;
    for (auto const& item : reason) {
        if (item != "amqp_error" && item != "none") {
            parts.push_back(words_in(item));
        }
    }
    return fmt::format("{}", fmt::join(parts, ": "));
}

} // namespace

std::string refusal_in_words(http::Response const& response)
{
    auto const body = base::parsed_json<json>(response.body);
    if (!body.is_object()) {
        return response.body.empty() ? fmt::format("HTTP status {}", response.status) : response.body;
    }
    auto const words = words_in(body.value("reason", json()));
    if (response.status == 404 && (words.empty() || words == "Not Found")) {
        return "its vhost does not exist, or this broker does not support it";
    }
    if (response.status == 405) {
        return "not supported by this broker";
    }
    if (words.contains("credential_validation_failed") || words.contains("credential valid")) {
        return "the password does not meet the broker's rules (credential_validator in rabbitmq.conf)";
    }
    if (words.contains("{badrpc,nodedown}")) { // in an Erlang stack
        return "its node is down";
    }
    return words.empty() ? fmt::format("HTTP status {}", response.status) : policy::refusal_in_words(words);
}

} // namespace rmqha::setup
