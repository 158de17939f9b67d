#include "cmd/cli/differences.hpp"

#include "base/spelling.hpp"
#include "output/table.hpp"
#include "output/text.hpp"
#include "policy/key.hpp"
#include "safety/disturbance.hpp"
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

std::vector<std::string> known_keys()
{
    std::vector<std::string> known(topology::k_accept_keys.begin(), topology::k_accept_keys.end());
    for (auto const& key : policy::keys()) {
        known.emplace_back(key.name);
    }
    return known;
}

Option add_accept_option(Command command, std::string const& help, std::function<void(std::string const&)> check)
{
    auto const words = std::make_shared<std::vector<std::string>>();
    command.add_check(
        [words, check = std::move(check)](Context& /*context*/) { std::ranges::for_each(*words, check); });
    return command.add_text("--accept", *words, "KEY", help).delimiter(',').consent();
}

} // namespace

bool is_known_key(std::string const& word)
{
    auto const known = known_keys();
    auto const bare = word.substr(word.starts_with("x-") ? 2 : 0);
    return std::ranges::contains(known, bare) || word.starts_with("policy-") ||
           (bare != word && !base::nearest_word(bare, known));
}

base::Error unknown_key_error(std::string const& word)
{
    return {base::ExitCode::usage, fmt::format(R"(--accept: no such key "{}")", word),
            "A refusal names its key, and rmqha(1) lists them." +
                base::did_you_mean(word.substr(word.starts_with("x-") ? 2 : 0), known_keys())};
}

Option add_accept(Command command)
{
    auto const check = [](std::string const& word) { // run_change() knows whether another word is that of a plugin
        if (!is_known_key(word) && !word.starts_with("x-") && base::nearest_word(word, known_keys())) {
            throw unknown_key_error(word);
        }
    };
    return add_accept_option(command, "override the safety check with this key; repeat for more", check)
        .suggest({topology::k_accept_keys.begin(), topology::k_accept_keys.end()});
}

Option add_accept(Command command, std::vector<std::string> const& keys, std::string const& help)
{
    auto const check = [keys](std::string const& word) {
        if (!std::ranges::contains(keys, word)) {
            base::fail(base::ExitCode::usage, "--accept: \"{}\" is not one of {}", word, fmt::join(keys, ", "));
        }
    };
    return add_accept_option(command, help, check).suggest(keys);
}

Option add_accepted_losses(Command command, std::vector<std::string> const& more)
{
    auto keys = safety::loss_keys();
    keys.append_range(more);
    return add_accept(command, keys, "let other clients lose messages in the way that this key names; repeat for more");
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
        page += indented_lines(first.text + (first.remedy.empty() ? "" : ". " + first.remedy.text()), layout.width);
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

std::vector<topology::Waiting> warn_of_messages_hit(Context& context, std::vector<Difference> const& differences)
{
    auto hit = topology::messages_hit(context, differences);
    if (!hit.empty()) {
        context.console.warn("this would " + dropping_text(hit));
    }
    return hit;
}

ChangePlan plan_with_waiting(Context& context, std::string question, std::vector<Difference> differences,
                             std::vector<Difference> objections)
{
    auto const hit = warn_of_messages_hit(context, differences);
    if (!hit.empty() && !question.empty()) {
        question += ", and " + dropping_text(hit);
    }
    ChangePlan plan{
        .question = std::move(question), .differences = std::move(differences), .objections = std::move(objections)};
    auto delayed = hit;
    std::erase_if(delayed, std::not_fn(&topology::Waiting::is_exchange));
    if (!delayed.empty()) {
        plan.obstacles.push_back({"delayed-messages", "this would " + dropping_text(delayed)});
    }
    return plan;
}

topology::Obstacle unchecked_effect(std::string const& reason)
{
    return {"unchecked-queues", "it is not known what this does to the queues: " + reason};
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
