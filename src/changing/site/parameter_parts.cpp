#include "site/parameter_parts.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::site {
namespace {

constexpr auto* k_parts_key = "parts";
constexpr std::size_t k_largest_part = std::size_t{60} * 1024; // the broker measures an Erlang term, which is larger

} // namespace

SplitParameter split_parameter(std::string const& name, std::string const& json)
{
    if (json.size() <= k_largest_part) {
        return {json};
    }
    auto const whole = base::required_json<nlohmann::json>(json);
    auto const text = whole.dump(-1, ' ', true); // in ASCII, so that it can be cut anywhere
    SplitParameter split;
    nlohmann::json head;
    for (auto const& [key, value] : whole.items()) {
        if (value.is_primitive()) {
            head[key] = value;
        }
    }
    auto const hash = std::hash<std::string>{}(text);
    for (std::size_t at = 0; at < text.size(); at += k_largest_part) {
        auto const part = fmt::format("{}.{:x}.{}", name, hash, split.parts.size() + 1);
        split.parts[part] = base::json_text(nlohmann::json{{"text", text.substr(at, k_largest_part)}});
        head[k_parts_key].push_back(part);
    }
    split.head = base::json_text(head);
    return split;
}

std::vector<std::string> parts_named_in(std::string const& head)
{
    auto const names = management::texts(base::parsed_json<nlohmann::json>(head), k_parts_key);
    return names ? *names : std::vector<std::string>{};
}

std::optional<std::string> joined_parts(std::vector<std::string> const& names,
                                        std::function<std::optional<std::string>(std::string const&)> const& read)
{
    std::string whole;
    for (auto const& name : names) {
        auto const part = read(name);
        if (!part) {
            return std::nullopt;
        }
        whole += management::text(base::parsed_json<nlohmann::json>(*part), "text");
    }
    return whole;
}

} // namespace rmqha::site
