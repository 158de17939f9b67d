#include "setup/arguments.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "policy/key.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace rmqha::setup {
namespace {

/// Whole numbers for which there is no policy key.
constexpr auto k_counted_arguments =
    std::to_array<char const*>({"x-max-priority", "x-quorum-initial-group-size", "x-quorum-target-group-size",
                                "x-initial-cluster-size", "x-stream-initial-offset"});
constexpr auto* k_single_active = "x-single-active-consumer";

} // namespace

nlohmann::json queue_argument(std::string const& name, nlohmann::json const& value, std::string const& place)
{
    if (name == k_single_active && (value == "true" || value == "false")) {
        return value == "true";
    }
    bool const is_counted = std::ranges::count(k_counted_arguments, name) > 0;
    auto const key = is_counted ? "max-length" : name.starts_with("x-") ? name.substr(2) : "";
    auto const* const known = policy::find_key(key);
    if (known == nullptr || key.starts_with("ha-") || key.starts_with("federation-")) { // the broker ignores those
        return value;
    }
    auto typed = policy::typed_value(key, value);
    if (auto const problem = policy::value_problem(*known, typed); !problem.empty()) {
        base::fail(base::ExitCode::data, "{}: {}: {}", place, name, problem);
    }
    return typed;
}

std::vector<std::string> known_arguments()
{
    std::vector<std::string> names(k_counted_arguments.begin(), k_counted_arguments.end());
    names.insert(names.end(), {k_single_active, "x-queue-type", "x-name-prefix"});
    for (auto const& key : policy::keys()) {
        names.push_back(fmt::format("x-{}", key.name));
    }
    return names;
}

void refuse_misspelt(std::string const& subject, std::string const& word, std::vector<std::string> const& known)
{
    auto const meant = std::ranges::contains(known, "x-" + word) ? "x-" + word : base::nearest_word(word, known);
    if (meant && !std::ranges::contains(known, word)) {
        throw base::Error(base::ExitCode::usage, fmt::format(R"({} "{}" means nothing to RabbitMQ)", subject, word),
                          fmt::format(R"(Did you mean "{}"? To keep it as it is, add --allow-unknown.)", *meant));
    }
}

} // namespace rmqha::setup
