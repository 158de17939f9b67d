#include "failover/memory.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/json.hpp"
#include "base/units.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::failover {
namespace {

nlohmann::ordered_json json_of(Watched const& node)
{
    nlohmann::ordered_json json{{"address", node.address},
                                {"name", node.name},
                                {"standing", to_string(node.standing)},
                                {"otherwise", node.otherwise}};
    if (node.otherwise_since) {
        json["otherwise_since"] = base::format_time(*node.otherwise_since);
    }
    return json;
}

} // namespace

std::filesystem::path Memory::path_for(std::vector<config::Node> const& nodes)
{
    return base::state_home() / "failover" / config::file_name(nodes);
}

Memory Memory::load(std::filesystem::path const& file)
{
    Memory memory;
    try {
        auto const text = base::read_file(file);
        auto const json = base::parsed_json<nlohmann::json>(text.value_or(""));
        for (auto const& node : json.at("nodes")) {
            Watched watched{.address = node.at("address").get<std::string>(),
                            .name = node.at("name").get<std::string>(),
                            .standing = standing_of(node.at("standing").get<std::string>()).value_or(Standing::up),
                            .why = {},
                            .otherwise = node.at("otherwise").get<int>()};
            watched.otherwise_since = base::parse_time(node.value("otherwise_since", ""));
            memory.nodes.push_back(std::move(watched));
        }
        memory.token = parse_token(json.at("token").get<std::string>()).value_or(Token{});
    } catch (nlohmann::json::exception const&) {
        return {};
    } catch (base::Error const&) {
        return {};
    }
    return memory;
}

void Memory::forget_looks()
{
    for (Watched& node : nodes) {
        node.otherwise = 0;
        node.otherwise_since.reset();
    }
}

void Memory::save(std::filesystem::path const& file) const
{
    nlohmann::ordered_json json{
        {"version", 1}, {"nodes", nlohmann::ordered_json::array()}, {"token", token_text(token)}};
    for (Watched const& node : nodes) {
        json["nodes"].push_back(json_of(node));
    }
    base::rewrite_file(file, base::json_text(json, 2) + "\n");
}

} // namespace rmqha::failover
