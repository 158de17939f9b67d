#include "audit/environment.hpp"

#include "base/error.hpp"
#include "base/json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::audit {

Environment parse_environment(std::string const& text, std::string const& origin)
{
    base::Advice const k_hint = "Give the output of: " + base::command("rabbitmqctl environment --formatter json");
    auto const refuse = [&](char const* reason) {
        throw base::Error(base::ExitCode::data, origin + ": " + reason, k_hint);
    };
    if (text.find_first_not_of(" \t\r\n") == std::string::npos) {
        refuse("empty");
    }
    auto const body = base::parsed_json<nlohmann::json>(text);
    if (!body.is_object()) {
        refuse("not a JSON object");
    }
    auto const rabbit = body.find("rabbit");
    if (rabbit == body.end() || !rabbit->is_object()) {
        refuse("has no configuration for the application \"rabbit\"");
    }
    Environment environment{.origin = origin};
    if (auto const mode = rabbit->find("cluster_partition_handling"); mode != rabbit->end()) {
        // {pause_if_all_down, Nodes, Recover} is no mere word.
        environment.partition_handling = mode->is_string() ? mode->get<std::string>() : mode->dump();
    }
    if (auto const limit = rabbit->find("vm_memory_high_watermark"); limit != rabbit->end() && limit->is_number()) {
        environment.memory_watermark = limit->get<double>();
    }
    if (auto const heartbeat = rabbit->find("heartbeat");
        heartbeat != rabbit->end() && heartbeat->is_number_unsigned()) {
        environment.heartbeat = heartbeat->get<std::uint64_t>();
    }
    return environment;
}

std::optional<std::string> partition_handling(std::vector<Environment> const& environments)
{
    std::optional<std::string> handling;
    for (auto const& environment : environments) {
        bool const pauses = environment.partition_handling.value_or("").find("pause") != std::string::npos;
        if (environment.partition_handling && (!handling || pauses)) {
            handling = environment.partition_handling;
        }
    }
    return handling;
}

} // namespace rmqha::audit
