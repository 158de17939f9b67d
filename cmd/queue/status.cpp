#include "cmd/cli/options.hpp"
#include "cmd/cli/rules.hpp"
#include "cmd/page/parts.hpp"
#include "cmd/queue/balance_json.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/details_page.hpp"
#include "cmd/queue/wait.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "flow/balance_text.hpp"
#include "flow/collect.hpp"
#include "health/finding_json.hpp"
#include "health/snapshots.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "output/text.hpp"
#include "queues/counts.hpp"
#include "queues/harms.hpp"
#include "queues/members.hpp"
#include "queues/raft.hpp"
#include "session/connection.hpp"
#include "session/management.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <memory>

namespace rmqha::cmd {

namespace {

using output::Align;
using output::Cell;
using queues::Listed;

constexpr base::milliseconds k_status_time = std::chrono::seconds(10); ///< when no --deadline says otherwise
constexpr base::milliseconds k_wait_time = std::chrono::minutes(1);    ///< the same of --wait
constexpr auto k_status_pause = std::chrono::milliseconds(500);        ///< between two looks
constexpr base::milliseconds k_last_look = std::chrono::seconds(2); ///< at the members, even when the deadline is here

struct StatusOptions {
    queues::Choice choice;
    std::string wait;
    std::uint64_t min_consumers = 1;
    FlowThresholdOptions thresholds;
    base::milliseconds observe{};
};

struct Shown {
    Listed listed;
    std::vector<queues::Copy> copies;
    std::optional<queues::Details> details{}; ///< this and the next: not with --wait
    flow::Queue examined{};
    std::optional<flow::Balance> balance{};
};

output::Style style_of_copy(queues::Copy const& copy)
{
    return copy.good()                      ? output::Style::good
           : copy.state == "unsynchronised" ? output::Style::warning
                                            : output::Style::bad;
}

std::string page(Shown const& shown, output::Layout layout)
{
    auto const& queue = shown.listed.queue;
    auto const& findings = shown.listed.findings;
    auto const count = [](std::optional<std::uint64_t> const& n) { return n ? base::format_count(*n) : "unknown"; };
    std::string text = fmt::format("queue \"{}\" in vhost \"{}\": {}, ", output::escaped(queue.name),
                                   output::escaped(queue.vhost), queue.type);
    bool const complete = std::ranges::all_of(shown.copies, &queues::Copy::good);
    auto const state = !findings.empty() ? findings.front().severity
                       : complete        ? health::Severity::ok
                                         : health::Severity::warning;
    text += output::styled(std::string(to_string(state)), style_of(state), layout.color);
    text += state == health::Severity::ok && shown.balance && shown.balance->has_losses() ? ", with losses\n" : "\n";
    text +=
        fmt::format("  messages: {} ({} ready, {} unacknowledged{}), consumers: {}\n  policy: {}{}{}{}\n",
                    count(queue.messages), count(queue.messages_ready), count(queue.messages_unacknowledged),
                    flow::withheld_text(shown.examined), count(queue.consumers),
                    queue.policy.empty() ? "none" : output::escaped(queue.policy), queue.durable ? "" : "; not durable",
                    queue.auto_delete ? "; auto-delete" : "", queue.exclusive ? "; exclusive" : "");
    text += shown.details ? statistics_lines(shown.details->statistics) : "";
    for (auto const& line :
         shown.balance ? flow::balance_lines(*shown.balance, shown.examined) : std::vector<std::string>{}) {
        text += "  " + wrapped(output::escaped(line), layout.width, 4) + "\n";
    }
    text += "\n";
    bool raft = false;
    for (auto const& copy : shown.copies) {
        raft = raft || !copy.raft.empty();
    }
    std::vector<output::Table::Column> columns{output::Table::nodes("NODE"), {"ROLE"}, {"STATE"}};
    if (raft) {
        columns.insert(columns.end(), {{"RAFT"}, {"LAG", Align::right}});
    }
    output::Table table(columns);
    for (auto const& copy : shown.copies) {
        std::vector<Cell> row{copy.node, copy.role, Cell(copy.state, style_of_copy(copy))};
        if (raft) {
            row.emplace_back(copy.raft.empty() ? "-" : copy.raft);
            row.emplace_back(copy.lag ? base::format_count(*copy.lag) : "-");
        }
        table.add(std::move(row));
    }
    text += table.render(layout) + (shown.details ? details_page(*shown.details, layout) : "");
    for (auto const& finding : findings) {
        text += "\n" + wrapped(fmt::format("{} {}: {}", to_string(finding.severity), finding.code,
                                           output::escaped(finding.evidence)),
                               layout.width, 2);
        if (!finding.remedy.empty()) {
            text += "\n" + escaped_and_wrapped("  " + finding.remedy, layout.width, 4);
        }
    }
    return text + (findings.empty() ? "" : "\n");
}

nlohmann::ordered_json json_of(Shown const& shown)
{
    auto json = declared_queue_json(shown.listed.queue);
    if (shown.details) {
        json.update(details_json(*shown.details));
        json["balance"] = balance_json(shown.balance, shown.examined);
    }
    json["at_risk"] = shown.listed.at_risk();
    json["copies"] = nlohmann::ordered_json::array();
    for (auto const& copy : shown.copies) {
        json["copies"].push_back({{"node", copy.node},
                                  {"role", copy.role},
                                  {"state", copy.state},
                                  {"raft", copy.raft},
                                  {"lag_entries", copy.lag ? nlohmann::ordered_json(*copy.lag) : nullptr}});
    }
    json["findings"] = nlohmann::ordered_json::array();
    for (auto const& finding : shown.listed.findings) {
        json["findings"].push_back(finding_json(finding));
    }
    return json;
}

void answer(Context& context, std::vector<Shown> const& all)
{
    auto& console = context.console;
    if (context.wants_table()) {
        for (std::size_t i = 0; i < all.size(); ++i) {
            console.answer((i > 0 ? "\n" : "") + page(all[i], console.layout()));
        }
        return;
    }
    if (context.format() == output::Format::ndjson) {
        for (auto const& one : all) {
            console.answer(output::to_text(json_of(one), false));
        }
        return;
    }
    auto json = output::document({{"queues", nlohmann::ordered_json::array()}});
    for (auto const& one : all) {
        json["queues"].push_back(json_of(one));
    }
    console.answer(output::to_text(json));
}

/// Throws Error(no) when there is none: a mistyped vhost looks like this.
void require_some(Context& context, std::vector<Listed> const& chosen)
{
    if (chosen.empty()) {
        throw base::Error(
            base::ExitCode::no,
            fmt::format("no queue in vhost \"{}\" matches, or none that this user may see", context.settings().vhost),
            base::advice("See `{}`, or choose the vhost with --vhost.", base::command("rmqha queue list")));
    }
}

/// The queues meant. Their streams were asked for their members: one without is not known to be well.
std::vector<Listed> asked_queues(Context& context, queues::View const& view, queues::Choice const& choice)
{
    auto chosen = chosen_queues(context, view, choice);
    queues::add_unknown(chosen);
    return chosen;
}

/// Each queue with its copies, and with what the members of quorum queues say of themselves.
std::vector<Shown> with_copies(Context& context, std::vector<Listed> chosen, std::set<std::string> const& running,
                               base::TimePoint deadline)
{
    // What was waited for may have taken all the time: the answer still gets its details.
    session::Management api(context, std::max(deadline, context.clock.now() + k_last_look));
    std::vector<Shown> all;
    for (auto& one : chosen) {
        auto const raft = queues::raft_of(api, one.queue);
        queues::correct_by_raft(one, raft);
        auto copies = queues::copies(one.queue, running, raft);
        all.push_back({.listed = std::move(one), .copies = std::move(copies)});
    }
    return all;
}

std::string trouble_of(Listed const& one)
{
    return one.at_risk() ? fmt::format("{}: {}", one.findings.front().code, one.findings.front().evidence)
                         : health::queue_label(one.queue) + ": a replica is missing";
}

/// Looks until all queues are whole, or the deadline. What is there at the end, whatever it is.
std::vector<Shown> await_whole(Context& context, StatusOptions const& options, queues::View& view)
{
    auto const deadline = deadline_after_login(context, k_wait_time);
    auto const rules = health::rules_of(context.settings());
    health::Snapshots snapshots(context, {.stream_members = meant_by(context, options.choice)});
    std::vector<Listed> last; // seen
    for (;;) {
        std::string why;
        bool yet_to_tell = false;
        try { // nodes that start, or a leader that is elected, are what is waited for
            auto snapshot = snapshots.take(std::min(deadline, context.clock.now() + std::chrono::seconds(10)));
            yet_to_tell = queues::is_yet_to_tell(snapshot);
            auto now = queues::view_of(std::move(snapshot), rules);
            last = asked_queues(context, now, options.choice);
            view = std::move(now);
            require_some(context, last); // nodes may be yet to tell
            auto const is_broken = [&](Listed const& one) { return !queues::is_whole(one, view.running); };
            if (auto const broken = std::ranges::find_if(last, is_broken); broken != last.end()) {
                why = trouble_of(*broken);
            } else {
                auto all = with_copies(context, last, view.running, deadline);
                auto const worse = std::ranges::find_if(all, is_broken, &Shown::listed); // than the list has it
                if (worse == all.end()) {
                    return all;
                }
                why = trouble_of(worse->listed);
            }
        } catch (base::Error const& error) {
            // A wrong password given again and again may lock the account.
            bool const refused = error.code() == base::ExitCode::denied && !yet_to_tell;
            bool const hopeless = refused || context.clock.now() + k_status_pause >= deadline;
            if (error.code() == base::ExitCode::usage || (hopeless && last.empty())) {
                throw;
            }
            why = error.what();
        }
        if (context.clock.now() + k_status_pause >= deadline) {
            return with_copies(context, last, view.running, deadline);
        }
        context.console.progress("waiting: " + why);
        context.clock.sleep_until(context.clock.now() + k_status_pause, context.stop);
    }
}

/// With the flow of the queues meant; says what could not be checked of it.
queues::View view_with_flow(Context& context, StatusOptions const& options, flow::Facts& facts)
{
    health::Rules const rules{.thresholds = with_options(context.settings().thresholds, options.thresholds)};
    auto const meant = meant_by(context, options.choice);
    auto snapshot = health::take_snapshot(
        context,
        {.default_deadline = k_status_time,
         .extends = true,
         .traffic = false,
         .stream_members = meant,
         .flow = health::FlowOptions{.thresholds = rules.thresholds, .observe = options.observe, .focus = meant},
         .only_queue = only_queue(context, options.choice),
         .only_vhost = context.settings().vhost});
    auto const report = snapshot.flow;
    facts = report->facts;
    auto view = queues::view_of(std::move(snapshot), rules);
    for (auto const& gap : report->gaps) {
        if (gap.kind == flow::Gap::Kind::failed || !gap.remedy.empty() || !report->facts.unexamined.empty()) {
            context.console.note(
                base::advice("message flow: {}{}{}", gap.reason, gap.remedy.empty() ? "" : "; ", gap.remedy));
        }
    }
    return view;
}

void count_named(Context& context, std::vector<Listed>& chosen, queues::Choice const& choice)
{
    std::vector<Listed*> named;
    for (auto& one : chosen) {
        if (std::ranges::count(choice.names, one.queue.name) > 0) {
            named.push_back(&one);
        }
    }
    queues::refresh_counts(context, named, queues::Counted::messages);
}

bool stops_messages(Shown const& one)
{
    return std::ranges::any_of(one.listed.findings, flow::is_flow_code, &health::Finding::code);
}

base::ExitCode status(Context& context, StatusOptions const& options)
{
    check_queue_choice(options.choice);
    if (!options.wait.empty() && options.observe > base::milliseconds::zero()) {
        throw base::Error(base::ExitCode::usage, "--observe: cannot be combined with --wait");
    }
    if (options.wait == "empty" || options.wait == "consumers") {
        return wait_for_counts(context, options.choice,
                               options.wait == "empty" ? std::nullopt : std::optional(options.min_consumers),
                               deadline_after_login(context, k_wait_time));
    }
    queues::View view;
    std::vector<Shown> all;
    if (options.wait.empty()) {
        flow::Facts facts;
        view = view_with_flow(context, options, facts);
        auto chosen = asked_queues(context, view, options.choice);
        require_some(context, chosen);
        auto const policies = queues::add_harms(context, chosen);
        count_named(context, chosen, options.choice);
        all = with_copies(context, chosen, view.running, context.deadline(k_status_time + options.observe));
        auto details = queues::get_details(context, chosen, policies);
        for (std::size_t i = 0; i < all.size(); ++i) {
            auto const& settings = all[i].details.emplace(std::move(details[i])).settings;
            if (settings && settings->effective.tied.empty()) { // the statistics take seconds to know
                all[i].listed.queue.policy = settings->effective.policy;
            }
            if (auto const found = facts.queues.find({chosen[i].queue.vhost, chosen[i].queue.name});
                found != facts.queues.end()) {
                all[i].examined = found->second;
                all[i].balance = flow::balance_of(found->second, facts);
            }
        }
    } else {
        all = await_whole(context, options, view);
        context.console.clear_progress();
    }
    bool const healthy = std::ranges::all_of(all, [&](Shown const& one) {
        return queues::is_whole(one.listed, view.running) && (!options.wait.empty() || !one.listed.at_risk());
    });
    answer(context, all);
    if (!healthy && !options.wait.empty()) {
        throw base::Error(base::ExitCode::timeout, "the deadline passed before all queues were healthy",
                          "The problems are listed above. Allow more time with --deadline.");
    }
    return healthy && std::ranges::none_of(all, stops_messages) ? base::ExitCode::ok : base::ExitCode::no;
}

} // namespace

void add_queue_status(Command queue)
{
    auto const options = std::make_shared<StatusOptions>();
    auto const sub = queue.add_command("status", "Show a queue's health, replicas, settings, bindings and consumers");
    add_queue_choice(sub, options->choice, "");
    sub.add_choice(
        "--wait", options->wait, {"healthy", "empty", "consumers"},
        "wait until all replicas are healthy, until no message is ready, unacknowledged or delayed, or until "
        "there are consumers; up to --deadline (default 1m)");
    sub.add_number("--min-consumers", options->min_consumers, {.low = 1},
                   "with --wait consumers: how many each queue must have (default 1)");
    add_observe(sub, options->observe);
    add_flow_thresholds(sub, options->thresholds);
    sub.set_examples(
        {{"rmqha queue status orders", "exits 0 if healthy, 1 if at risk, or if messages stop"},
         {"rmqha queue status orders --wait empty --deadline 10m", "before a deploy: wait until it is drained"},
         {"rmqha queue status --pattern . --wait healthy --deadline 5m",
          "after a node restart: wait until all queues of the vhost are healthy again"}});
    sub.unused_if({"--stuck-after", "--message-age-max"}, with({sub.option("--wait")}),
                  "--wait does not check message flow");
    sub.option("--min-consumers")
        .unused_if(std::not_fn(with_value(sub.option("--wait"), {"consumers"})), "add --wait consumers")
        .safeguard();
    sub.option("--stuck-after")
        .unused_if(without({sub.option("--observe")}),
                   "a single look cannot measure a time; add --observe with at least that duration");
    sub.set_action({needs::k_api_and_amqp, Effect::reads, Scope::vhost}, status, options);
}

} // namespace rmqha::cmd
