#include "failover/token.hpp"

#include "base/json.hpp"
#include "base/units.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace rmqha::failover {
namespace {

constexpr std::array<std::pair<Stage, std::string_view>, 4> k_stage_words{{
    {Stage::up, "up"},
    {Stage::draining, "draining"},
    {Stage::down, "down"},
    {Stage::returning, "returning"},
}};

std::optional<Stage> stage_of(std::string_view word)
{
    auto const* const found = std::ranges::find(k_stage_words, word, &std::pair<Stage, std::string_view>::second);
    return found == k_stage_words.end() ? std::nullopt : std::optional(found->first);
}

} // namespace

std::string_view to_string(Stage stage)
{
    return std::ranges::find(k_stage_words, stage, &std::pair<Stage, std::string_view>::first)->second;
}

Stage Token::stage(std::string const& address) const
{
    auto const found = nodes.find(address);
    return found == nodes.end() ? Stage::up : found->second.stage;
}

void Token::set(std::string const& address, Stage stage, std::chrono::system_clock::time_point now)
{
    nodes[address] = {stage, now};
}

bool readdress(Token& token, std::vector<Watched> const& nodes)
{
    bool changed = false;
    for (Watched const& node : nodes) {
        auto const other = std::ranges::find_if(token.nodes, [&](auto const& acted) {
            return acted.second.name == node.name &&
                   std::ranges::find(nodes, acted.first, &Watched::address) == nodes.end();
        });
        if (other != token.nodes.end()) {
            auto acted = token.nodes.extract(other);
            acted.key() = node.address;
            token.nodes.insert(std::move(acted));
            changed = true;
        }
    }
    return changed;
}

std::string token_text(Token const& token)
{
    nlohmann::ordered_json nodes = nlohmann::ordered_json::object();
    for (auto const& [address, acted] : token.nodes) {
        nodes[address] = {
            {"stage", to_string(acted.stage)}, {"since", base::format_time(acted.since)}, {"name", acted.name}};
    }
    return base::json_text(nlohmann::ordered_json{
        {"rmqha_failover", 1}, {"number", token.number}, {"holder", token.holder}, {"nodes", nodes}});
}

std::optional<Token> parse_token(std::string const& text)
{
    try {
        auto const json = base::parsed_json<nlohmann::json>(text);
        if (json.at("rmqha_failover") != 1) {
            return std::nullopt;
        }
        Token token{.number = json.at("number").get<std::uint64_t>(),
                    .holder = json.at("holder").get<std::string>(),
                    .nodes = {}};
        for (auto const& [address, acted] : json.at("nodes").items()) {
            auto const stage = stage_of(acted.at("stage").get<std::string>());
            auto const since = base::parse_time(acted.at("since").get<std::string>());
            if (!stage || !since) {
                return std::nullopt;
            }
            token.nodes[address] = {*stage, *since, acted.value("name", "")};
        }
        return token;
    } catch (nlohmann::json::exception const&) {
        return std::nullopt;
    }
}

Stage wanted(Stage now, Standing standing, bool caught_up)
{
    bool const was_out = now == Stage::down || now == Stage::returning;
    switch (standing) {
    case Standing::down:
        return Stage::down;
    case Standing::draining: // takes no traffic when returning either, and is still to be told of as up
        return was_out ? Stage::returning : Stage::draining;
    case Standing::up:
        break;
    }
    return was_out && !caught_up ? Stage::returning : Stage::up;
}

} // namespace rmqha::failover
