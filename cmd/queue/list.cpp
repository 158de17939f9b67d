#include "cmd/cli/lists.hpp"
#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/page/parts.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/details_page.hpp"
#include "cmd/queue/list_columns.hpp"

#include "base/node_name.hpp"
#include "base/units.hpp"
#include "health/finding_json.hpp"
#include "output/json.hpp"
#include "queues/counts.hpp"
#include "session/management.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {

namespace {

using output::Field;
using queues::Listed;

struct ListOptions {
    queues::Filter filter;
    std::string pattern;
    bool all_vhosts = false;
    OnlyVhosts vhosts;
    std::string sort = "name";
    bool reverse = false;
    std::size_t limit = SIZE_MAX;
    ListStyle style;
};

/// The usual ones include that of --sort.
std::vector<QueueColumn> chosen_columns(ListOptions const& options)
{
    auto names = options.style.columns;
    if (names.empty()) {
        names = {"name", "type", "leader", "copies", "messages", "consumers", "findings"};
        if (options.all_vhosts) {
            names.insert(names.begin(), "vhost");
        }
        if (auto const& sorted = queue_column(options.sort, "--sort").name; std::ranges::count(names, sorted) == 0) {
            names.insert(names.end() - 1, sorted);
        }
    }
    std::vector<QueueColumn> chosen;
    for (auto const& name : names) {
        chosen.push_back(queue_column(name, "--columns"));
    }
    return chosen;
}

/// The queues, with their statistics if a column needs them.
struct Listing {
    queues::View view;
    QueueStatistics fetched = QueueStatistics::none;
    std::map<management::QueueKey, queues::Statistics> statistics{};

    QueueRow row_of(Listed const& one) const
    {
        static queues::Statistics const k_unknown;
        auto const found = statistics.empty() ? statistics.end() : statistics.find({one.queue.vhost, one.queue.name});
        return {one, found == statistics.end() ? k_unknown : found->second, view};
    }
};

/// Texts rise and figures fall; what is not known comes last.
void sort_by(Listing& listing, QueueColumn const& column, bool reverse)
{
    auto& list = listing.view.queues;
    queues::sort_by_name(list);
    if (column.name == "name" && !reverse &&
        std::ranges::is_sorted(list, {}, [](auto const& one) { return std::string_view(one.queue.name); })) {
        return; // the usual case, without a cell for each comparison
    }
    std::ranges::stable_sort(list, [&](Listed const& left, Listed const& right) {
        auto const a = listing.row_of(left);
        auto const b = listing.row_of(right);
        if (!column.figure) {
            return column.field(reverse ? b : a).cell.text < column.field(reverse ? a : b).cell.text;
        }
        auto const first = column.figure(a);
        auto const second = column.figure(b);
        return reverse && first && second ? first < second : first > second;
    });
}

nlohmann::ordered_json listed_json(Listing const& listing, Listed const& one)
{
    auto json = declared_queue_json(one.queue);
    if (listing.fetched != QueueStatistics::none) {
        json.update(statistics_json(listing.row_of(one).statistics));
    }
    json["at_risk"] = one.at_risk();
    json["findings"] = nlohmann::ordered_json::array();
    for (auto const& finding : one.findings) {
        json["findings"].push_back(finding_json(finding));
    }
    return json;
}

void answer_json(Context& context, Listing const& listing)
{
    auto& console = context.console;
    if (context.format() == output::Format::ndjson) {
        for (auto const& one : listing.view.queues) {
            console.answer(output::to_text(listed_json(listing, one), false));
        }
        return;
    }
    output::ListText text("queues");
    for (auto const& one : listing.view.queues) {
        console.answer(text.next(listed_json(listing, one)));
    }
    console.answer(text.end());
}

/// Queues that the filter may have left out, for want of an answer.
void warn_of_unknown(Context& context, queues::View const& view, queues::Filter const& filter)
{
    auto const warn = [&](char const* what, char const* noun, char const* verb, auto const& is_unknown) {
        auto const count = std::ranges::count_if(view.queues, [&](Listed const& one) {
            return queues::is_named_by(one.queue, filter) && is_unknown(one.queue);
        });
        if (count > 0) {
            context.console.warn_incomplete(fmt::format("the {} of {} {} not known: some may be missing here", what,
                                                        base::counted(static_cast<std::uint64_t>(count), noun), verb));
        }
    };
    warn("message count", "queue", "is", [&](auto const& one) { return queues::may_have_backlog(one, filter); });
    warn("consumers", "queue", "are",
         [&](auto const& one) { return filter.unused && one.type != "stream" && !one.consumers; });
    warn("members", "stream", "are",
         [&](auto const& one) { return queues::needs_members(filter) && queues::lacks_members(one); });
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

/// Statistics are seconds old, and a script that names a queue wants its length of now.
void count_few(Context& context, queues::View& view, queues::Filter const& filter)
{
    std::vector<Listed*> named;
    for (auto& one : view.queues) {
        if (queues::is_named_by(one.queue, filter)) {
            named.push_back(&one);
        }
    }
    if (named.size() <= queues::k_most_counted) {
        queues::refresh_counts(
            context, named, context.console.answers_to_terminal() ? queues::Counted::all : queues::Counted::all_exact);
    }
}

base::ExitCode list(Context& context, ListOptions const& options)
{
    auto const columns = chosen_columns(options);
    auto const& sorted = queue_column(options.sort, "--sort");
    auto filter = options.filter;
    if (!options.pattern.empty()) {
        filter.pattern = policy::Pattern(options.pattern);
    }
    if (!options.all_vhosts) {
        filter.vhost = context.settings().vhost;
    }
    auto const needs_members = [&](management::Queue const& queue) {
        return queues::needs_members(filter) && queues::is_named_by(queue, filter);
    };
    Listing listing{.view = options.all_vhosts ? queues::read_view(context, std::chrono::seconds(10), needs_members)
                                               : queues::read_vhost_view(context, needs_members)};
    auto& view = listing.view;
    if (!options.all_vhosts) {
        check_visible(context, view);
    } else if (!options.vhosts.empty()) {
        require_permissions(context, options.vhosts);
        std::erase_if(view.queues, [&](Listed const& one) { return !options.vhosts.has(one.queue.vhost); });
    } else if (!view.hidden_vhosts.empty()) {
        context.console.warn_incomplete(
            fmt::format("omitted, because this user has no permission there: the queues of {}",
                        fmt::join(view.hidden_vhosts, ", ")));
    }
    if (!filter.node.empty() && view.members) {
        filter.node = member_called(*view.members, filter.node);
    }
    auto const all = static_cast<std::size_t>(std::ranges::count_if(
        view.queues, [&](Listed const& one) { return !filter.vhost || one.queue.vhost == *filter.vhost; }));
    if (all == 0 && filter.vhost) {
        queues::require_vhost(context, *filter.vhost);
    }
    if (filter.pattern && filter.vhost) {
        count_few(context, view, filter);
    }
    warn_of_unknown(context, view, filter);
    std::erase_if(view.queues, [&](Listed const& one) { return !queues::matches(one, filter); });
    listing.fetched = std::max(sorted.needs, std::ranges::max(columns, {}, &QueueColumn::needs).needs);
    if (listing.fetched != QueueStatistics::none && !view.queues.empty()) {
        session::Management api(context, std::chrono::minutes(1));
        listing.statistics =
            queues::get_statistics(api, {.vhost = filter.vhost, .rates = listing.fetched == QueueStatistics::rates});
    }
    sort_by(listing, sorted, options.reverse);
    view.queues.resize(std::min(view.queues.size(), options.limit));
    if (!context.wants_table()) {
        answer_json(context, listing);
        return base::ExitCode::ok;
    }
    std::vector<output::List::Column> layout;
    std::ranges::transform(columns, std::back_inserter(layout), [](QueueColumn const& one) {
        return output::List::Column{one.name, one.layout};
    });
    output::List rows(layout);
    for (auto& queue : view.queues) {
        auto const one = std::move(queue); // gone with its row made: long lists are not there twice
        std::vector<Field> row;
        for (auto const& each : columns) {
            row.push_back(each.field(listing.row_of(one)));
        }
        rows.add(std::move(row));
    }
    auto const place = filter.vhost             ? fmt::format("vhost \"{}\"", *filter.vhost)
                       : options.vhosts.empty() ? "the cluster"
                                                : "these vhosts";
    answer_list(context, std::move(rows), {.columns = {}, .no_headers = options.style.no_headers},
                all > 0        ? fmt::format("none of the {} in {} match", base::counted(all, "queue"), place)
                : filter.vhost ? fmt::format("there are no queues in {}; --all-vhosts lists those of all", place)
                               : "there are no queues, or none that this user may see");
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
    add_all_vhosts(sub, options->all_vhosts, options->vhosts, "include");
    sub.add_choice("--type", filter.type, {"quorum", "classic", "stream"}, "show only queues of this type");
    sub.add_text("--on-node", filter.node, "NODE", "show only queues with a replica on this node");
    sub.add_flag(
        "--at-risk", filter.at_risk,
        "show only queues that are unavailable, and replicated queues that would be after the loss of one more node");
    sub.add_flag("--leaderless", filter.leaderless, "show only queues without a running leader");
    sub.add_flag("--under-replicated", filter.under_replicated, "show only queues with fewer replicas than configured");
    sub.add_flag("--unsynchronised", filter.unsynchronised, "show only queues with an unsynchronised mirror");
    sub.add_flag("--unused", filter.unused, "show only queues without consumers, and no streams");
    sub.add_number("--backlog", filter.backlog, {.low = 0}, "show only queues with at least this many messages");
    std::vector<std::string> names;
    for (auto const& one : queue_columns()) {
        names.push_back(one.name);
    }
    sub.add_text("--columns", options->style.columns, "A,B",
                 fmt::format("columns to show, in this order: {}. JSON has rates, memory and bytes only if they are "
                             "named here or in --sort",
                             fmt::join(names, ", ")))
        .delimiter(',')
        .suggest(names);
    add_list_formats(sub, options->style);
    names.emplace_back("risk");
    sub.add_text("--sort", options->sort, "COLUMN",
                 "sort by any of those columns (default name), or by risk; the highest figures come first")
        .refuse_empty()
        .suggest(names);
    sub.add_flag("--reverse", options->reverse, "reverse the order");
    sub.add_number("--limit", options->limit, {.low = 1}, "show only the first N queues");
    sub.set_examples(
        {{"rmqha queue list", "the queues of vhost / (see --vhost)"},
         {"rmqha queue list --at-risk --all-vhosts", "the queues that need attention now"},
         {"rmqha queue list '^orders\\.' --sort messages", "the longest queues first"},
         {"rmqha queue list --columns name,ready,unacked,publish-rate,ack-rate", "which consumers keep up?"},
         {"rmqha queue list '^orders$' --columns messages --no-headers", "one number, for a script"},
         {"rmqha queue list --sort messages --limit 10 --format csv", "the ten longest, for a spreadsheet"}});
    sub.set_action({needs::k_api | Need::heartbeat, Effect::reads, Scope::vhosts}, list, options);
}

} // namespace rmqha::cmd
