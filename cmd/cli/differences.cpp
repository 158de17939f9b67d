#include "cmd/cli/differences.hpp"

#include "base/spelling.hpp"
#include "output/table.hpp"
#include "output/text.hpp"
#include "policy/key.hpp"
#include "topology/accept_keys.hpp"
#include "topology/waiting.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace rmqha::cmd {

namespace {

using topology::Difference;
using topology::Impact;

std::set<std::string> keys_of(std::vector<Difference> const& differences)
{
    std::set<std::string> keys;
    for (auto const& one : differences) {
        keys.insert(one.key);
    }
    return keys;
}

output::Cell impact_heading(Impact impact)
{
    switch (impact) {
    case Impact::note:
        return {"good to know"};
    case Impact::change:
        return {"would behave differently", output::Style::warning};
    case Impact::loss:
        return {"can lose messages", output::Style::bad};
    case Impact::unknown:
        break;
    }
    return {"effect on messages unknown", output::Style::warning};
}

std::string objects_text(std::vector<Difference const*> const& group, bool with_vhost)
{
    constexpr std::size_t k_shown = 5;
    std::vector<std::string> names;
    for (auto const* const one : std::span(group).first(std::min(group.size(), k_shown))) {
        names.push_back(one->object.name);
    }
    auto const& first = *group.front();
    return fmt::format(
        "{}{} {}{}{}", to_string(first.object.kind), group.size() == 1 ? "" : "s", fmt::join(names, ", "),
        group.size() > k_shown ? fmt::format(" and {} more", group.size() - k_shown) : "",
        with_vhost && first.object.kind != topology::Kind::vhost ? fmt::format(" in vhost {}", first.vhost) : "");
}

std::string indented_lines(std::string const& text, int width)
{
    constexpr int k_narrowest = 20;
    std::string lines;
    for (auto const& line : output::wrap(output::escaped(text), std::max(width - 2, k_narrowest))) {
        lines += "  " + line + "\n";
    }
    return lines;
}

std::string dropping_text(std::vector<topology::Waiting> const& hit)
{
    return "drop " + output::escaped(topology::waiting_text(hit)) +
           (std::ranges::all_of(hit, &topology::Waiting::is_exchange) ? " when they are due"
                                                                      : " on expiry or rejection");
}

/// Empty for a key of a difference.
std::string unknown_key_warning(std::string const& word)
{
    std::vector<std::string> known(topology::k_accept_keys.begin(), topology::k_accept_keys.end());
    for (auto const& key : policy::keys()) {
        known.emplace_back(key.name);
    }
    bool const is_argument = word.starts_with("x-");
    auto const bare = word.substr(is_argument ? 2 : 0);
    auto const nearest = base::nearest_word(bare, known);
    if (std::ranges::count(known, bare) > 0 || word == "policy-tie" || (is_argument && !nearest)) {
        return "";
    }
    return fmt::format("--accept \"{}\": not one of the keys in rmqha(1){}", word,
                       nearest ? fmt::format("; did you mean \"{}\"?", *nearest) : "");
}

} // namespace

Option add_accept(Command command, Accepted& accepted)
{
    command.add_check([&accepted](Context& context) {
        for (auto const& word : accepted.words) {
            if (auto const warning = unknown_key_warning(word); !warning.empty()) {
                context.console.warn(warning);
            }
        }
    });
    return command
        .add_text("--accept", accepted.words, "KEY", "override the safety check with this key; repeat for more")
        .delimiter(',')
        .suggest({topology::k_accept_keys.begin(), topology::k_accept_keys.end()});
}

Option add_accept(Command command, Accepted& accepted, std::vector<std::string> const& keys, std::string const& help)
{
    command.add_check([&accepted, keys](Context& /*context*/) {
        for (auto const& word : accepted.words) {
            if (std::ranges::count(keys, word) == 0) {
                base::fail(base::ExitCode::usage, "--accept: \"{}\" is not one of {}", word, fmt::join(keys, ", "));
            }
        }
    });
    return command.add_text("--accept", accepted.words, "KEY", help).delimiter(',').suggest(keys);
}

std::string differences_page(std::vector<Difference> const& differences, std::vector<Difference> const& obstacles,
                             output::Layout layout)
{
    constexpr std::size_t k_most_paragraphs = 20;
    std::vector<std::vector<Difference const*>> groups;
    std::map<std::tuple<Impact, topology::Kind, std::string_view, std::string_view>, std::size_t> places;
    bool several_vhosts = false;
    for (auto const& one : differences) {
        auto const [place, is_new] =
            places.try_emplace({one.impact, one.object.kind, one.vhost, one.text}, groups.size());
        (is_new ? groups.emplace_back() : groups[place->second]).push_back(&one);
        several_vhosts = several_vhosts || one.vhost != differences.front().vhost;
    }
    std::ranges::stable_sort(groups, std::greater(), [](auto const& group) { return group.front()->impact; });
    auto const blocking = keys_of(obstacles);
    std::string page;
    std::string last_title;
    std::string last_accept; // it ends the paragraphs that have the same title and key
    for (auto const& group : std::span(groups).first(std::min(groups.size(), k_most_paragraphs))) {
        auto const& first = *group.front();
        auto const heading = impact_heading(first.impact);
        auto const title = fmt::format("\n{}: {}\n", output::styled(heading.text, heading.style, layout.color),
                                       output::escaped(objects_text(group, several_vhosts)));
        auto const accept = blocking.contains(first.key) && first.impact != Impact::note
                                ? indented_lines("To go ahead anyway: --accept " + first.key, layout.width)
                                : "";
        if (title != last_title || accept != last_accept) {
            page += std::exchange(last_accept, accept);
            page += std::exchange(last_title, title) == title ? "" : title;
        }
        page += indented_lines(first.text + (first.remedy.empty() ? "" : ". " + first.remedy), layout.width);
    }
    page += last_accept;
    if (groups.size() > k_most_paragraphs) {
        page += fmt::format("\n{} more differences: --format json lists them all\n", groups.size() - k_most_paragraphs);
    }
    return page;
}

void note_differences(Context& context, std::vector<Difference> const& differences,
                      std::vector<Difference> const& obstacles)
{
    if (auto const page = differences_page(differences, obstacles, {.width = context.console.width()}); !page.empty()) {
        context.console.note(page.substr(1)); // without the empty line that it begins with
    }
}

void warn_of_messages_hit(Context& context, std::vector<Difference> const& differences)
{
    if (auto const hit = topology::messages_hit(context, differences); !hit.empty()) {
        context.console.warn("this would " + dropping_text(hit));
    }
}

bool passes_gate(Context& context, std::string const& action, std::vector<Difference> const& differences,
                 std::vector<Difference> const& obstacles)
{
    note_differences(context, differences, obstacles);
    topology::refuse(obstacles);
    auto const hit = topology::messages_hit(context, differences);
    std::vector<std::string> parts{action};
    if (!hit.empty()) {
        parts.push_back(dropping_text(hit));
        if (context.assumes_yes()) {
            context.console.warn("about to " + parts.back());
        }
    }
    auto others = differences; // those that can only hit later messages
    auto const is_of_link = [](Difference const& one) { return one.key == "links" && one.impact == Impact::loss; };
    if (std::erase_if(others, is_of_link) > 0) {
        parts.emplace_back("drop the messages that wait for a shovel or federation link");
    }
    std::erase_if(others, [&](Difference const& one) {
        return one.key.starts_with("max-") || std::ranges::count(hit, one.object.name, &topology::Waiting::queue) > 0;
    });
    std::erase(parts, "");
    if (auto const risk = topology::risk_text(others); !parts.empty() && !risk.empty()) {
        parts.push_back(risk);
    }
    return parts.empty() || context.confirmed(fmt::format("{}", fmt::join(parts, ", and ")));
}

nlohmann::ordered_json differences_json(std::vector<Difference> const& differences,
                                        std::vector<Difference> const& obstacles)
{
    auto const blocking = keys_of(obstacles);
    auto list = nlohmann::ordered_json::array();
    for (auto const& one : differences) {
        list.push_back({{"impact", to_string(one.impact)},
                        {"vhost", one.vhost},
                        {"kind", to_string(one.object.kind)},
                        {"name", one.object.name},
                        {"key", one.key},
                        {"text", one.text},
                        {"remedy", one.remedy},
                        {"needs_accept", blocking.contains(one.key) && one.impact != Impact::note}});
    }
    return list;
}

} // namespace rmqha::cmd
