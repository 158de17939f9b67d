#include "migration/arguments.hpp"

#include "base/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <array>
#include <string_view>

namespace rmqha::migration {

management::PolicyDefinition quorum_arguments(management::PolicyDefinition const& classic,
                                              management::PolicyDefinition added)
{
    constexpr std::array<std::string_view, 4> k_refused = {"x-max-priority", "x-queue-mode", "x-queue-version",
                                                           "x-queue-master-locator"};
    auto arguments = std::move(added);
    arguments.insert(classic.begin(), classic.end());
    auto const locator = classic.find("x-queue-master-locator");
    if (locator != classic.end() && !classic.contains("x-queue-leader-locator")) {
        arguments["x-queue-leader-locator"] =
            locator->second == R"("client-local")" ? R"("client-local")" : R"("balanced")";
    }
    for (auto const key : k_refused) {
        arguments.erase(std::string(key));
    }
    if (auto const found = arguments.find("x-overflow");
        found != arguments.end() && found->second == R"("reject-publish-dlx")") {
        found->second = R"("reject-publish")"; // the other is accepted, and means drop-head
    }
    arguments["x-queue-type"] = R"("quorum")";
    return arguments;
}

std::string json_text(management::PolicyDefinition const& arguments)
{
    auto json = nlohmann::ordered_json::object();
    for (auto const& [name, value] : arguments) {
        json[name] = base::required_json<nlohmann::ordered_json>(value);
    }
    return base::json_text(json);
}

} // namespace rmqha::migration
