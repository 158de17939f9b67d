#include "cmd/queue/remove_page.hpp"

#include "cmd/queue/account_page.hpp"
#include "cmd/queue/reading.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using queues::Doomed;
using queues::RemovalOutcome;

std::string saving_text(RemoveOptions const& options)
{
    return options.save ? fmt::format("save the messages in {}, and ", output::escaped(*options.save)) : "";
}

bool are_current(std::vector<Doomed> const& chosen)
{
    return std::ranges::all_of(chosen, [](Doomed const& one) { return one.messages.exact; });
}

std::string action_text(std::vector<Doomed> const& chosen, RemovalConsequences const& consequences,
                        RemoveOptions const& options)
{
    std::uint64_t messages = 0;
    std::uint64_t unacknowledged = 0;
    std::size_t unknown = 0;
    bool const current = are_current(chosen);
    for (auto const& one : chosen) {
        auto const count = one.messages.number;
        auto const& held = one.queue.messages_unacknowledged;
        messages += count ? *count : 0;
        unacknowledged += held && !options.purge ? *held : 0;
        unknown += count ? 0U : 1U;
    }
    auto what = fmt::format("{} {}", options.verb(),
                            chosen.size() == 1 ? health::queue_label(chosen.front().queue)
                                               : fmt::format("these {} queues", base::format_count(chosen.size())));
    if (!options.where.conditions.empty()) {
        transfer::MatchCount all{.matching = messages};
        for (auto const& [name, count] : consequences.matches) {
            all.read += count.read;
        }
        return fmt::format("drop {} from {} ({})", base::counted(messages, "selected message"),
                           what.substr(what.find(' ') + 1), matches_text(all));
    }
    if (unknown == chosen.size()) {
        return what + " with an unknown number of messages";
    }
    if (chosen.size() == 1 && messages == 0 && current) {
        return what;
    }
    return fmt::format("{} with {}{}{}{}", what, unknown > 0 ? "at least " : "", base::counted(messages, "message"),
                       unacknowledged > 0 ? fmt::format(" ({} unacknowledged)", base::format_count(unacknowledged))
                                          : "",
                       current ? "" : ", as of up to 5s ago");
}

} // namespace

std::string removal_table(std::vector<Doomed> const& chosen, output::Layout layout)
{
    output::Table table({{"QUEUE", output::Align::left, true},
                         {"TYPE"},
                         {"MESSAGES", output::Align::right},
                         {"CONSUMERS", output::Align::right}});
    auto const count = [](std::optional<std::uint64_t> const& n) { return n ? base::format_count(*n) : "-"; };
    constexpr std::size_t k_most_idle = 50;
    std::size_t idle = 0;
    for (auto const& one : chosen) {
        if (layout.verbose || !one.messages.is_zero() || one.queue.consumers != 0U || ++idle <= k_most_idle) {
            table.add({queues::short_label(one.queue), one.queue.type, count(one.messages.number),
                       count(one.queue.consumers)});
        }
    }
    auto text = table.render(layout);
    if (idle > k_most_idle) {
        text += fmt::format("and {} more without messages or consumers; --verbose lists them\n",
                            base::format_count(idle - k_most_idle));
    }
    return text;
}

std::string removal_question(std::vector<Doomed> const& chosen, RemovalConsequences const& consequences,
                             RemoveOptions const& options)
{
    return saving_text(options) + action_text(chosen, consequences, options) +
           (consequences.why_unknown.empty() ? "" : ", and risk losing messages that are routed there");
}

void drop_unselected(Context& context, std::vector<RemovalOutcome>& outcomes, RemoveOptions const& options)
{
    std::erase_if(outcomes, [&](RemovalOutcome const& one) {
        bool const is_dropped = one.is_unmet && (options.only_empty || options.only_unused);
        if (is_dropped) {
            context.console.detail(fmt::format("keeping {}: {}", health::queue_label(one.doomed.queue), one.problem));
        }
        return is_dropped;
    });
}

base::ExitCode report_removal(Context& context, std::vector<RemovalOutcome> outcomes,
                              RemovalConsequences const& consequences, RemoveOptions const& options)
{
    auto& console = context.console;
    std::ranges::copy(consequences.spared, std::back_inserter(outcomes));
    drop_unselected(context, outcomes, options);
    auto const done = fmt::format("{}{}", context.dry_run() ? "would be " : "", options.done());
    auto const has_changed = [&](RemovalOutcome const& one) {
        return !context.dry_run() && (one.unknown || one.code == base::ExitCode::partial ||
                                      (one.problem.empty() && !(options.purge && one.doomed.messages.is_zero())));
    };
    nlohmann::ordered_json list = nlohmann::ordered_json::array();
    for (auto const& one : outcomes) {
        if (context.wants_table()) {
            if (one.problem.empty()) {
                console.answer_line(
                    fmt::format("{}: {}{}{}", health::queue_label(one.doomed.queue), options.done(),
                                options.where.conditions.empty()
                                    ? ""
                                    : " " + base::counted(one.doomed.messages.lower_bound(), "selected message"),
                                one.account ? open_items(*one.account) : ""));
            } else if (one.unknown) {
                console.error(
                    fmt::format("{}: not known whether it was {}: {}", health::queue_label(one.doomed.queue),
                                options.done(), one.problem),
                    base::advice("Check `{}` first: another {} would also remove messages that have arrived since.",
                                 base::command("rmqha queue status"), options.verb()));
            } else {
                console.error(
                    fmt::format("{}: not {}: {}", health::queue_label(one.doomed.queue), options.done(), one.problem),
                    "");
            }
            continue;
        }
        nlohmann::ordered_json json{{"vhost", one.doomed.queue.vhost},
                                    {"name", one.doomed.queue.name},
                                    {"outcome", one.problem.empty() ? done
                                                : one.unknown       ? "unknown"
                                                                    : "failed"},
                                    {"reason", one.problem},
                                    {"messages", output::or_null<nlohmann::ordered_json>(one.doomed.messages.number)},
                                    {"changed", has_changed(one)}};
        if (one.account) {
            json["account"] = account_json(*one.account);
        }
        if (auto const count = consequences.matches.find(one.doomed.queue.name);
            context.dry_run() && count != consequences.matches.end()) {
            json["matches"] = matches_json(count->second);
        }
        if (context.format() == output::Format::ndjson) {
            console.answer(output::to_text(json, false));
        } else {
            list.push_back(json);
        }
    }
    if (context.format() == output::Format::json) {
        console.answer(output::to_text(
            output::document({{"queues", list},
                              {"differences", differences_json(consequences.differences, consequences.obstacles)},
                              {"changed", std::ranges::any_of(outcomes, has_changed)}})));
    } else if (context.format() == output::Format::ndjson && context.dry_run()) {
        note_differences(context, consequences.differences, consequences.obstacles);
    }
    for (auto const& one : outcomes) {
        if (one.account && one.problem.empty()) {
            explain_account(console, *one.account, {.source = health::queue_label(one.doomed.queue), .verb = "purged"});
        }
    }
    bool const is_partial = std::ranges::count(outcomes, base::ExitCode::partial, &RemovalOutcome::code) > 0;
    return is_partial ? base::ExitCode::partial : queues::exit_code_of(outcomes);
}

base::ExitCode preview_removal(Context& context, std::vector<Doomed> const& chosen,
                               RemovalConsequences const& consequences, RemoveOptions const& options)
{
    auto& console = context.console;
    if (!are_current(chosen)) {
        console.note("some counts may be up to 5s old");
    }
    std::vector<RemovalOutcome> outcomes;
    outcomes.reserve(chosen.size());
    for (auto const& one : chosen) {
        outcomes.push_back(options.save ? RemovalOutcome{one, dump::saving_obstacle(one, options), base::ExitCode::no}
                                        : RemovalOutcome{one, queues::removal_obstacle(one.queue, options)});
    }
    auto const planned = outcomes;
    std::ranges::copy(consequences.spared, std::back_inserter(outcomes));
    if (context.wants_table()) {
        console.answer(fmt::format("would {}{}{}:\n{}", saving_text(options), options.verb(),
                                   consequences.matches.empty() ? "" : " the matching messages of",
                                   removal_table(chosen, console.layout())));
        for (auto const& [name, count] : consequences.matches) {
            console.answer_line(fmt::format(R"(queue "{}": {})", name, matches_text(count)));
        }
        console.answer(differences_page(consequences.differences, consequences.obstacles, console.layout()));
        for (auto const& one : outcomes) {
            if (!one.problem.empty()) {
                console.warn(fmt::format("{}: {}", health::queue_label(one.doomed.queue), one.problem));
            }
        }
    } else {
        report_removal(context, planned, consequences, options);
    }
    return consequences.obstacles.empty() ? queues::exit_code_of(outcomes) : base::ExitCode::no;
}

} // namespace rmqha::cmd
