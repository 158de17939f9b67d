#include "base/json.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>

namespace rmqha::base {
namespace {

/// Where the string ends whose opening quote is at `at`.
std::size_t end_of_string(std::string_view json, std::size_t at)
{
    for (;;) {
        at = json.find('"', at + 1);
        if (at == std::string_view::npos) {
            return json.size();
        }
        auto const before = json.find_last_not_of('\\', at - 1); // the opening quote at the latest
        if ((at - before) % 2 == 1) {
            return at;
        }
    }
}

/// Whether it is too deep, or has more than `most` lists and objects.
bool exceeds(std::string_view json, std::size_t most)
{
    int depth = 0;
    for (std::size_t at = 0; at < json.size(); ++at) {
        char const letter = json[at];
        if (letter == '"') {
            at = end_of_string(json, at);
        } else if (letter == '[' || letter == '{') {
            if (++depth > k_deepest_json || most-- == 0) {
                return true;
            }
        } else if (letter == ']' || letter == '}') {
            --depth;
        }
    }
    return false;
}

} // namespace

bool is_too_deep(std::string_view json)
{
    return exceeds(json, SIZE_MAX);
}

template <typename Json>
Json parsed_json(std::string_view text)
{
    constexpr std::size_t k_most_containers = 4'000'000; // each takes 20 times the memory of an empty one's text
    if (exceeds(text, k_most_containers)) {
        return Json(Json::value_t::discarded);
    }
    return Json::parse(text, nullptr, false);
}

template <typename Json>
Json required_json(std::string_view text)
{
    return Json::parse(text);
}

template <typename Json>
std::string json_text(Json const& value, int indent)
{
    return value.dump(indent, ' ', false, Json::error_handler_t::replace);
}

template nlohmann::json parsed_json(std::string_view text);
template nlohmann::ordered_json parsed_json(std::string_view text);
template nlohmann::json required_json(std::string_view text);
template nlohmann::ordered_json required_json(std::string_view text);
template std::string json_text(nlohmann::json const& value, int indent);
template std::string json_text(nlohmann::ordered_json const& value, int indent);

} // namespace rmqha::base
