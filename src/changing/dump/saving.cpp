#include "dump/saving.hpp"

#include "base/units.hpp"
#include "dump/saver.hpp"
#include "output/console.hpp"
#include "release/features.hpp"
#include "transfer/forwarder.hpp"
#include "transfer/hint.hpp"
#include "transfer/room.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::dump {

namespace {

using queues::Doomed;

/// A queue after its messages were saved.
struct Emptied {
    Doomed doomed;
    std::string problem{};
    std::uint64_t next_offset = 0;              ///< of a stream
    std::uint64_t bookkeeping = 0;              ///< see transfer::ScanReport
    std::optional<topology::Account> account{}; ///< of a purge
    base::TimePoint time{};                     ///< when the last message had been read
};

void note_saved(session::Session& session, dumpfile::Contents const& contents, std::filesystem::path const& file)
{
    session.console.note(fmt::format("saved {} in {}", base::counted(contents.messages(), "message"), file.string()));
}

transfer::ScanOptions removing_scan(Doomed const& one, SavedRemoval const& order)
{
    return {.queue = one.queue.name,
            .command = fmt::format("queue {}", order.removal.verb()),
            .selection = transfer::Selection(order.where),
            .count = order.where.empty() || order.any_number ? std::nullopt : std::optional(one.messages.lower_bound()),
            .removes = true,
            .accepted = order.accepted};
}

queues::RemovalOutcome outcome_of(Emptied const& one)
{
    bool const is_partial =
        one.account && !one.account->is_settled() && (one.problem.empty() || one.account->handled > 0);
    return {.doomed = one.doomed,
            .problem = one.problem,
            .code = is_partial ? base::ExitCode::partial : base::ExitCode::no,
            .account = one.account};
}

/// Without a saver the messages are dropped.
Emptied empty_into(session::Session& session, Saver* saver, Doomed const& one, SavedRemoval const& order,
                   base::TimePoint started)
{
    Emptied result{.doomed = one, .problem = saving_obstacle(one, order.removal)};
    if (!result.problem.empty() || removing_scan(one, order).count == std::uint64_t{0}) {
        return result;
    }
    std::optional<transfer::Scan> scan;
    try {
        auto options = removing_scan(one, order);
        if (order.removal.purge) { // a deletion counts again anyway
            options.complete_as_of = started;
        }
        if (options.count) { // the count before the question has warned of that
            options.accepted.insert({transfer::Browsing::k_key, transfer::Browsing::k_delay_key});
        }
        scan.emplace(session, options);
        scan->require_readable();
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::no && error.code() != base::ExitCode::data) {
            throw;
        }
        // It is gone, exclusive, near its delivery limit, or delivers to another consumer only.
        result.problem = error.hint().empty() ? error.what() : fmt::format("{}. {}", error.what(), error.hint().text());
        return result;
    }
    auto const& facts = scan->facts();
    if (auto const agreed = one.messages.number;
        !order.any_number && order.where.empty() && !facts.is_stream() && agreed && facts.ready > *agreed) {
        result.problem = queues::growth_text(facts.ready, *agreed);
        return result;
    }
    try {
        if (saver != nullptr) {
            saver->save(*scan);
        } else {
            scan->run({.take = [](transfer::MessageView const& /*message*/) {}, .secure = [] {}});
        }
    } catch (IncompleteMessage const& error) {
        result.problem = error.what();
        return result;
    } catch (...) {
        if (auto const dropped = scan->report().tally.selected; saver == nullptr && dropped > 0) {
            session.console.note(fmt::format("queue \"{}\": up to {} dropped before it stopped", facts.queue.name,
                                             base::counted(dropped, "selected message")));
        }
        throw;
    }
    auto const& report = scan->report();
    if (report.tally.repeated > 0 && saver != nullptr) {
        session.console.warn(
            fmt::format("the connection was lost, so up to {} of queue \"{}\" may be in the file twice",
                        base::counted(report.tally.repeated, "message"), facts.queue.name));
    }
    if (facts.is_stream() ? !report.has_read_all() : report.account.remaining > 0) {
        result.problem = "it stopped delivering before all its messages were read";
    } else if (report.dropped.messages > 0 && !order.removal.purge) {
        result.problem = "it has dropped messages at its delivery limit";
    } else if ((order.removal.purge ? report.account.unreadable : report.unreadable) > 0 && !facts.is_stream()) {
        result.problem = fmt::format("it still has {}; run the command again later", scan->unreadable_text());
    }
    if (auto const left =
            order.removal.purge && order.where.empty() && result.problem.empty() ? scan->ready_now() : 0) {
        session.console.warn(
            fmt::format("queue \"{}\" has {} again: new ones, or saved ones whose acknowledgements did not arrive",
                        facts.queue.name, base::counted(left, "message")));
    }
    result.bookkeeping = report.bookkeeping;
    result.account = order.removal.purge ? std::optional(report.account) : std::nullopt;
    result.next_offset = report.tally.next_offset.value_or(0);
    result.doomed.messages = {report.account.handled, true};
    result.time = session.clock.now();
    return result;
}

SaveOptions save_options(std::vector<Doomed> const& chosen, SavedRemoval const& order)
{
    SaveOptions options{.file = order.file, .command = order.removal.verb(), .queues = {}, .verify = true};
    options.where = order.where;
    for (auto const& one : chosen) {
        options.queues.push_back(one.queue.name);
    }
    return options;
}

SaveOptions save_options(Backup const& backup)
{
    return {.file = backup.file, .command = "migrate", .queues = backup.queues, .verify = true};
}

std::uint64_t saved_of(dumpfile::Contents const& contents, std::string const& queue)
{
    std::uint64_t saved = 0;
    for (auto const& section : contents.sections) {
        saved += section.header.queue.name == queue ? section.totals.messages : 0;
    }
    return saved;
}

/// For a queue that stays although messages were taken out of it, by this run or an interrupted one.
void add_whereabouts(session::Session& session, dumpfile::Contents const& contents, std::filesystem::path const& file,
                     queues::RemovalOutcome& outcome)
{
    auto const& queue = outcome.doomed.queue;
    auto const saved = saved_of(contents, queue.name);
    if (!outcome.problem.empty() && saved > 0 && queue.type != "stream") {
        outcome.problem += fmt::format(
            ". The file {} has the only copy of {} that left the queue; to put {} back, run `{}`", file.string(),
            base::counted(saved, "message"), saved == 1 ? "it" : "them",
            transfer::queue_command(session, {"load", {file.string()}, {"--from", queue.name}}, queue.vhost).text());
    }
}

/// Empty when the queue is seen to hold nothing that the file lacks.
std::string why_not_deleted(session::Session& session, topology::Counter& counter, Emptied const& one,
                            SavedRemoval const& order, std::uint64_t saved)
{
    auto const& queue = one.doomed.queue;
    bool const is_stream = queue.type == "stream";
    auto const count = counter.count(
        queue.vhost, queue.name,
        {.wait = topology::CountOptions::Wait::for_exact, .since = one.time, .probes = true, .sees_withheld = true});
    if (is_stream && transfer::Scan(session, removing_scan(one.doomed, order)).has_from(one.next_offset)) {
        return "it has messages that arrived after the others were saved; stop its publishers first";
    }
    auto const unsaved = transfer::rest_of(count.total.lower_bound(), is_stream ? saved + one.bookkeeping : 0);
    if (unsaved > 0 && count.withheld == unsaved && !is_stream) {
        return "the file lacks " + transfer::withheld_text(unsaved);
    }
    if (unsaved > 0 && !is_stream && (count.total.exact || count.problem.empty())) {
        return fmt::format("it still has {}, which the file lacks; stop its publishers and consumers first",
                           base::counted(unsaved, "message"));
    }
    if (!count.total.exact) {
        return "it is not known whether the file has all its messages: they could not be counted";
    }
    if (unsaved > 0 && !order.accepted.contains(transfer::Scan::k_unreadable_key)) {
        return fmt::format(
            "the file lacks {} of its {}, which AMQP 0-9-1 does not deliver (compressed batches, or "
            "offsets stored by consumers); to delete it anyway, leave out --save, or use another file and --accept {}",
            base::format_count(unsaved), base::counted(count.total.lower_bound(), "message"),
            transfer::Scan::k_unreadable_key);
    }
    return "";
}

} // namespace

std::string saving_obstacle(Doomed const& doomed, queues::Removal const& removal)
{
    auto const& figures = doomed.queue;
    if (doomed.is_down) {
        return "it is down, so its messages cannot be saved";
    }
    if (removal.purge || figures.type == "stream") {
        return "";
    }
    if (figures.consumers > 0U) {
        return fmt::format("it has {}, whose messages cannot be saved", base::counted(*figures.consumers, "consumer"));
    }
    return queues::removal_obstacle(figures, {.if_empty = figures.type == "classic"});
}

std::vector<topology::Difference> check_removal(session::Session& session, std::vector<Doomed> const& chosen,
                                                SavedRemoval const& order)
{
    check_saving(session, save_options(chosen, order));
    if (std::ranges::all_of(chosen, [](Doomed const& one) { return one.messages.is_zero(); })) {
        return {};
    }
    session::Management api(session, queues::k_remove_time);
    api.allow(session, queues::k_remove_time);
    auto const version = api.get(management::path::k_overview, management::read_overview, "overview").version;
    bool const streams = std::ranges::any_of(chosen, [](Doomed const& one) { return one.queue.type == "stream"; });
    // Before RabbitMQ 3.13 only streams store messages in the form of AMQP 1.0.
    if (!streams && !release::has(version, release::Feature::message_containers)) {
        return {};
    }
    auto const clients = transfer::amqp10_connections(session, streams);
    if (clients == 0U) {
        return {};
    }
    auto const* const protocols = streams ? "AMQP 1.0 or stream" : "AMQP 1.0";
    return {
        {.impact = clients ? topology::Impact::loss : topology::Impact::unknown,
         .object = {topology::Kind::vhost, session.settings().vhost},
         .key = transfer::k_amqp10_key,
         .text = fmt::format("{} {} clients; the file would lack the subject, annotations and other AMQP 1.0 fields "
                             "of their messages",
                             clients ? "it has" : "it is not known whether it has", protocols),
         .remedy = "A shovel with the protocol amqp10 on both sides keeps these fields.",
         .vhost = session.settings().vhost}};
}

void remove_saving(session::Session& session, std::vector<Doomed> const& chosen, SavedRemoval const& order,
                   std::vector<queues::RemovalOutcome>& outcomes)
{
    bool const continues = is_unfinished(order.file);
    Saver saver(session, save_options(chosen, order));
    if (continues) {
        session.console.note(fmt::format("continuing {}; the last messages of the interrupted run may be in it twice",
                                         dumpfile::part_of(order.file).string()));
    }
    std::vector<Emptied> to_delete;
    for (auto const started = session.clock.now(); auto const& one : chosen) {
        auto emptied = empty_into(session, &saver, one, order, started);
        if (order.removal.purge || !emptied.problem.empty()) {
            outcomes.push_back(outcome_of(emptied));
        } else {
            to_delete.push_back(std::move(emptied));
        }
    }
    if (saver.contents().sections.empty()) {
        return;
    }
    saver.finish();
    note_saved(session, saver.contents(), order.file);
    for (auto& outcome : outcomes) {
        add_whereabouts(session, saver.contents(), order.file, outcome);
    }
    session::Management api(session, queues::k_remove_time);
    topology::Counter counter(session);
    for (auto& one : to_delete) {
        one.problem = why_not_deleted(session, counter, one, order, saved_of(saver.contents(), one.doomed.queue.name));
        if (one.problem.empty()) {
            auto removal = order.removal;
            removal.if_empty = one.doomed.queue.type == "classic"; // the broker checks once more
            one.doomed.queue.messages_unacknowledged = 0U;
            api.allow(session, queues::k_remove_time);
            outcomes.push_back(queues::remove_queue(api, one.doomed, removal, &counter.amqp(one.doomed.queue.vhost)));
        } else {
            outcomes.push_back(outcome_of(one));
        }
        add_whereabouts(session, saver.contents(), order.file, outcomes.back());
    }
}

void purge_selected(session::Session& session, std::vector<Doomed> const& chosen, SavedRemoval const& order,
                    std::vector<queues::RemovalOutcome>& outcomes)
{
    for (auto const started = session.clock.now(); auto const& one : chosen) {
        outcomes.push_back(outcome_of(empty_into(session, nullptr, one, order, started)));
    }
}

bool check_backup(session::Session& session, Backup const& backup)
{
    std::error_code unknown;
    if (backup.continues && std::filesystem::is_regular_file(backup.file, unknown)) {
        auto const checked = dumpfile::check_file(backup.file, session.stop);
        auto const& contents = checked.contents;
        auto const is_saved = [&](std::string const& name) {
            return std::any_of(contents.sections.begin(), contents.sections.end(),
                               [&](dumpfile::Section const& section) { return section.header.queue.name == name; });
        };
        if (!checked.damage && contents.header.command == "migrate" &&
            contents.header.vhost == session.settings().vhost &&
            contents.header.cluster == config::cluster_label(session.settings()) &&
            std::all_of(backup.queues.begin(), backup.queues.end(), is_saved)) {
            return false;
        }
    }
    check_saving(session, save_options(backup));
    if (!backup.begun.empty()) {
        throw base::Error(base::ExitCode::no,
                          fmt::format("--save: the migration of queue \"{}\" has already begun", backup.begun.front()),
                          "Finish it without --save, or name the file of the interrupted run.");
    }
    return true;
}

void save_before_migration(session::Session& session, Backup const& backup)
{
    if (!check_backup(session, backup)) {
        session.console.note(fmt::format("{} was saved by the interrupted run; it lacks messages that arrived since",
                                         backup.file.string()));
        return;
    }
    Saver saver(session, save_options(backup));
    for (auto const& queue : backup.queues) {
        transfer::Scan scan(session, {.queue = queue, .command = "queue migrate", .accepted = backup.accepted});
        saver.save(scan);
        if (!scan.report().has_read_all() && scan.facts().consumers == 0 && !scan.report().in_use) {
            throw base::Error(base::ExitCode::partial,
                              fmt::format("queue \"{}\" stopped delivering before all its messages were saved", queue),
                              "Nothing was migrated. Run the same command again.");
        }
    }
    saver.finish();
    note_saved(session, saver.contents(), backup.file);
}

} // namespace rmqha::dump
