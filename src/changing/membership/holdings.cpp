#include "membership/holdings.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/last_line.hpp"
#include "base/units.hpp"
#include "erlang/eval.hpp"
#include "membership/query.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::membership {
namespace {

using nlohmann::json;

constexpr std::size_t k_most_names = 5;

/// "2 queues (orders, mail)".
std::string listed(std::vector<std::string> const& names, char const* noun)
{
    std::vector<std::string> const first(names.begin(),
                                         names.begin() + std::ptrdiff_t(std::min(names.size(), k_most_names)));
    return fmt::format("{} ({}{})", base::counted(names.size(), noun), fmt::join(first, ", "),
                       names.size() > k_most_names ? ", ..." : "");
}

/// The texts in an Erlang term: of {ok,<<"guest">>} that is "guest".
std::set<std::string> binaries_in(std::string_view term)
{
    constexpr std::string_view k_begin = "<<\"";
    std::set<std::string> texts;
    for (auto at = term.find(k_begin); at != std::string_view::npos; at = term.find(k_begin, at)) {
        at += k_begin.size();
        texts.emplace(term.substr(at, term.find("\">>", at) - at));
    }
    return texts;
}

json list_in(json const& definitions, char const* kind)
{
    return definitions.value(kind, json::array());
}

std::vector<std::string> names_in(json const& definitions, char const* kind, std::set<std::string> const& known)
{
    std::vector<std::string> names;
    for (auto const& one : list_in(definitions, kind)) {
        auto const name = one.value("name", "");
        if (!known.contains(name)) {
            auto const vhost = one.value("vhost", "/");
            names.push_back(vhost == "/" ? name : fmt::format("{} in vhost {}", name, vhost));
        }
    }
    return names;
}

/// Tools may write a line of their own before it.
json parsed_definitions(std::string_view text)
{
    auto const begin = text.find('{');
    auto definitions = base::parsed_json<json>(begin == std::string_view::npos ? text : text.substr(begin));
    if (!definitions.is_object()) {
        throw base::Error(base::ExitCode::data, "the definitions it exports are not JSON");
    }
    return definitions;
}

Holdings holdings_in(json const& definitions, std::string_view defaults)
{
    auto const made = binaries_in(defaults);
    Holdings holdings{.queues = names_in(definitions, "queues", {}),
                      .users = names_in(definitions, "users", made),
                      .vhosts = names_in(definitions, "vhosts", made)};
    auto const exchanges = list_in(definitions, "exchanges");
    holdings.exchanges = std::size_t(std::ranges::count_if(
        exchanges, [](json const& exchange) { return !exchange.value("name", "").starts_with("amq."); }));
    holdings.has_delayed_exchange = std::ranges::any_of(
        exchanges, [](json const& exchange) { return exchange.value("type", "") == "x-delayed-message"; });
    holdings.policies = list_in(definitions, "policies").size() + list_in(definitions, "parameters").size();
    return holdings;
}

} // namespace

std::string to_text(Holdings const& holdings)
{
    std::vector<std::string> parts;
    if (!holdings.queues.empty()) {
        parts.push_back(fmt::format("{} with {}", listed(holdings.queues, "queue"),
                                    !holdings.messages       ? "their messages"
                                    : holdings.messages == 0 ? "no messages"
                                                             : base::counted(*holdings.messages, "message")));
    } else if (holdings.messages > 0U) { // definitions leave out exclusive queues
        parts.push_back(base::counted(*holdings.messages, "message") + " in exclusive queues");
    }
    if (!holdings.users.empty()) {
        parts.push_back(listed(holdings.users, "user"));
    }
    if (!holdings.vhosts.empty()) {
        parts.push_back(listed(holdings.vhosts, "vhost"));
    }
    if (holdings.exchanges > 0) {
        parts.push_back(base::counted(holdings.exchanges, "exchange") +
                        (holdings.has_delayed_exchange ? " with any delayed messages" : ""));
    }
    if (holdings.policies > 0) {
        parts.push_back(holdings.policies == 1 ? "1 policy or parameter"
                                               : base::format_count(holdings.policies) + " policies and parameters");
    }
    return fmt::format("{}", fmt::join(parts, ", "));
}

Holdings holdings_of(std::string_view definitions, std::string_view defaults)
{
    return holdings_in(parsed_definitions(definitions), defaults);
}

Holdings ask_for_holdings(procedure::World const& world, std::string const& node)
{
    auto const definitions = query(world, node, {"rabbitmqctl", "export_definitions", "-"});
    auto holdings = holdings_of(definitions, query(world, node, erlang::eval_command(erlang::k_default_names)));
    auto const answer = base::last_line(query(world, node, erlang::eval_command(erlang::k_count_messages)));
    auto const count = base::parse_integer(answer, 0, INT64_MAX);
    holdings.messages = count ? base::Told<std::uint64_t>(*count) : std::nullopt;
    return holdings;
}

} // namespace rmqha::membership
