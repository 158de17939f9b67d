#include "cmd/cli/options.hpp"
#include "cmd/page/parts.hpp"
#include "cmd/page/parts_json.hpp"
#include "cmd/queue/commands.hpp"

#include "base/node_name.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "health/finding_json.hpp"
#include "output/json.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>
#include <memory>

namespace rmqha::cmd {

namespace {

using output::Align;
using output::Cell;
using queues::Listed;
using queues::SortBy;

struct ListOptions {
    queues::Filter filter;
    std::string pattern;
    bool all_vhosts = false;
    SortBy sort = SortBy::name;
    bool reverse = false;
    std::vector<std::string> columns;
};

struct Column {
    std::string name;
    output::Table::Column layout;
    std::function<Cell(Listed const&, queues::View const&)> cell;
};

std::string count_text(std::optional<std::uint64_t> const& count)
{
    return count ? base::format_count(*count) : "-";
}

Cell findings_cell(Listed const& one)
{
    std::vector<std::string> words;
    for (auto const& finding : one.findings) {
        words.push_back(in_short(finding));
    }
    return words.empty() ? Cell("-", output::Style::faint)
                         : Cell(fmt::format("{}", fmt::join(words, ", ")), style_of(one.findings.front().severity));
}

std::vector<Column> const& columns()
{
    static std::vector<Column> const k_columns{
        {"vhost", output::Table::shared("VHOST"), [](auto const& one, auto const&) { return one.queue.vhost; }},
        {"name", {"NAME", Align::left, true}, [](auto const& one, auto const&) { return one.queue.name; }},
        {"type", output::Table::shared("TYPE"), [](auto const& one, auto const&) { return one.queue.type; }},
        {"state", {"STATE"}, [](auto const& one, auto const&) { return one.queue.state; }},
        {"leader",
         output::Table::nodes("LEADER"),
         [](auto const& one, auto const& view) {
             bool const dead = !one.queue.leader.empty() && !view.running.contains(one.queue.leader);
             return Cell(one.queue.leader.empty() ? "-" : one.queue.leader,
                         dead ? output::Style::bad : output::Style::plain);
         }},
        {"copies",
         {"COPIES", Align::right},
         [](auto const& one, auto const& view) { return copies_text(one.queue, view.running); }},
        {"messages",
         {"MESSAGES", Align::right},
         [](auto const& one, auto const&) { return count_text(one.queue.messages); }},
        {"ready",
         {"READY", Align::right},
         [](auto const& one, auto const&) { return count_text(one.queue.messages_ready); }},
        {"consumers",
         {"CONSUMERS", Align::right},
         [](auto const& one, auto const&) { return count_text(one.queue.consumers); }},
        {"policy",
         {"POLICY", Align::left, true},
         [](auto const& one, auto const&) { return one.queue.policy.empty() ? "-" : one.queue.policy; }},
        {"findings",
         {.heading = "FINDINGS", .wraps = true},
         [](auto const& one, auto const&) { return findings_cell(one); }},
    };
    return k_columns;
}

Column const& column(std::string const& name)
{
    std::vector<std::string> known;
    for (auto const& one : columns()) {
        if (one.name == name) {
            return one;
        }
        known.push_back(one.name);
    }
    throw base::Error(base::ExitCode::usage, fmt::format("--columns: no such column \"{}\"", name),
                      fmt::format("Columns: {}.", fmt::join(known, ", ")) + base::did_you_mean(name, known));
}

std::vector<Column> chosen_columns(Context& context, ListOptions const& options)
{
    if (!options.columns.empty() && !context.wants_table()) {
        throw base::Error(base::ExitCode::usage, "--columns: JSON always contains all columns", "Omit it.");
    }
    auto names = options.columns;
    if (names.empty()) {
        names = {"name", "type", "leader", "copies", "messages", "consumers", "findings"};
        if (options.all_vhosts) {
            names.insert(names.begin(), "vhost");
        }
    }
    std::vector<Column> chosen;
    for (auto const& name : names) {
        chosen.push_back(column(name));
    }
    return chosen;
}

nlohmann::ordered_json listed_json(Listed const& one)
{
    auto json = queue_json(one.queue);
    json["at_risk"] = one.at_risk();
    json["findings"] = nlohmann::ordered_json::array();
    for (auto const& finding : one.findings) {
        json["findings"].push_back(finding_json(finding));
    }
    return json;
}

void answer_json(Context& context, std::vector<Listed> const& list)
{
    auto& console = context.console;
    if (context.format() == output::Format::ndjson) {
        for (auto const& one : list) {
            console.answer(output::to_text(listed_json(one), false));
        }
        return;
    }
    output::ListText text("queues");
    for (auto const& one : list) {
        console.answer(text.next(listed_json(one)));
    }
    console.answer(text.end());
}

/// Queues that the filter may have left out, for want of an answer.
void warn_of_unknown(Context& context, queues::View const& view, queues::Filter const& filter)
{
    auto const uncounted = std::ranges::count_if(view.queues, [&](Listed const& one) {
        return queues::is_named_by(one.queue, filter) && queues::may_have_backlog(one.queue, filter);
    });
    if (uncounted > 0) {
        context.console.warn(fmt::format("the message count of {} {} is not known: some may be missing here",
                                         base::format_count(static_cast<std::uint64_t>(uncounted)),
                                         uncounted == 1 ? "queue" : "queues"));
    }
    auto const unknown = std::ranges::count_if(view.queues, [&](Listed const& one) {
        return queues::needs_members(filter) && queues::is_named_by(one.queue, filter) &&
               queues::lacks_members(one.queue);
    });
    if (unknown > 0) {
        context.console.warn(fmt::format("the members of {} {} are not known: some may be missing here",
                                         base::format_count(static_cast<std::uint64_t>(unknown)),
                                         unknown == 1 ? "stream" : "streams"));
    }
}

std::string member_called(std::set<std::string> const& members, std::string const& word)
{
    std::vector<base::NodeIdentity> nodes;
    for (auto const& member : members) {
        nodes.push_back({.name = member});
    }
    auto const found = base::resolve_node(nodes, word, {.allow_unknown = true, .code = base::ExitCode::no});
    if (!found) {
        throw base::Error(base::ExitCode::no, fmt::format("--on-node: no such node \"{}\" in this cluster", word),
                          fmt::format("Nodes: {}.", fmt::join(members, ", ")));
    }
    return nodes[*found].name;
}

base::ExitCode list(Context& context, ListOptions const& options)
{
    auto const columns = chosen_columns(context, options);
    auto filter = options.filter;
    if (!options.pattern.empty()) {
        filter.pattern = policy::Pattern(options.pattern);
    }
    if (!options.all_vhosts) {
        filter.vhost = context.settings().vhost;
    }
    auto view = queues::read_view(context, std::chrono::seconds(10), [&](management::Queue const& queue) {
        return queues::needs_members(filter) && queues::is_named_by(queue, filter);
    });
    if (!options.all_vhosts) {
        check_visible(context, view);
    } else if (!view.hidden_vhosts.empty()) {
        context.console.warn(fmt::format("omitted, because this user has no permission there: the queues of {}",
                                         fmt::join(view.hidden_vhosts, ", ")));
    }
    if (!filter.node.empty() && view.members) {
        filter.node = member_called(*view.members, filter.node);
    }
    warn_of_unknown(context, view, filter);
    auto const all = view.queues.size();
    std::erase_if(view.queues, [&](Listed const& one) { return !queues::matches(one, filter); });
    queues::sort(view.queues, options.sort, options.reverse);
    auto& console = context.console;
    if (!context.wants_table()) {
        answer_json(context, view.queues);
        return base::ExitCode::ok;
    }
    if (view.queues.empty()) {
        console.note(all == 0 ? "there are no queues, or none that this user may see"
                              : fmt::format("none of the {} queues in the cluster match{}", base::format_count(all),
                                            options.all_vhosts ? "" : " in vhost \"" + *filter.vhost + "\""));
        return base::ExitCode::ok;
    }
    std::vector<output::Table::Column> layout;
    std::ranges::transform(columns, std::back_inserter(layout), &Column::layout);
    output::Table table(layout);
    for (auto& queue : view.queues) {
        auto const one = std::move(queue); // gone with its row made: long lists are not there twice
        std::vector<Cell> row;
        for (auto const& each : columns) {
            row.push_back(each.cell(one, view));
        }
        table.add(std::move(row));
    }
    console.answer(table.render(console.layout()));
    return base::ExitCode::ok;
}

} // namespace

void add_queue_list(Command queue)
{
    auto const options = std::make_shared<ListOptions>();
    auto const sub = queue.add_command("list", "List the queues of a vhost with their replicas and problems");
    auto& filter = options->filter;
    sub.add_text("pattern", options->pattern, "PATTERN",
                 "show only queues whose name matches this regular expression, anywhere in the name");
    sub.add_flag("--all-vhosts", options->all_vhosts, "include all vhosts that the user may see");
    sub.add_choice("--type", filter.type, {"quorum", "classic", "stream"}, "show only queues of this type");
    sub.add_text("--on-node", filter.node, "NODE", "show only queues with a replica on this node");
    sub.add_flag(
        "--at-risk", filter.at_risk,
        "show only queues that are unavailable, and replicated queues that would be after the loss of one more node");
    sub.add_flag("--leaderless", filter.leaderless, "show only queues without a running leader");
    sub.add_flag("--under-replicated", filter.under_replicated, "show only queues with fewer replicas than configured");
    sub.add_flag("--unsynchronised", filter.unsynchronised, "show only queues with an unsynchronised mirror");
    sub.add_number("--backlog", filter.backlog, {.low = 0}, "show only queues with at least this many messages");
    sub.add_choice("--sort", options->sort,
                   {{"name", SortBy::name},
                    {"type", SortBy::type},
                    {"leader", SortBy::leader},
                    {"messages", SortBy::messages},
                    {"consumers", SortBy::consumers},
                    {"risk", SortBy::risk}},
                   "sort by name (default), type or leader, or put the most messages, consumers or risk first");
    sub.add_flag("--reverse", options->reverse, "reverse the order");
    std::vector<std::string> names;
    for (auto const& one : columns()) {
        names.push_back(one.name);
    }
    sub.add_text("--columns", options->columns, "A,B",
                 fmt::format("columns of the table, in this order: {}", fmt::join(names, ", ")))
        .delimiter(',');
    sub.set_examples({{"rmqha queue list", "the queues of vhost / (see --vhost)"},
                      {"rmqha queue list --at-risk --all-vhosts", "the queues that need attention now"},
                      {"rmqha queue list '^orders\\.' --sort messages", "the longest queues first"},
                      {"rmqha queue list --on-node rabbit@b --format ndjson", "one JSON object per line"}});
    sub.set_action(Effect::reads, list, options);
}

} // namespace rmqha::cmd
