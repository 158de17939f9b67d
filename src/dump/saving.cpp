#include "dump/saving.hpp"

#include "base/units.hpp"
#include "dump/hint.hpp"
#include "dump/saver.hpp"
#include "output/console.hpp"
#include "queues/counter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::dump {

namespace {

using queues::Listed;

/// A queue after its messages were saved.
struct Emptied {
    Listed listed;
    std::string problem{};
    std::uint64_t next_offset = 0; ///< of a stream
};

void note_saved(session::Session& session, Contents const& contents, std::filesystem::path const& file)
{
    session.console.note(fmt::format("saved {} in {}", base::counted(contents.messages(), "message"), file.string()));
}

transfer::ScanOptions removing_scan(Listed const& one, SavedRemoval const& order)
{
    return {.queue = one.queue.name, .command = fmt::format("queue {}", order.removal.verb()), .removes = true};
}

Emptied empty_into(session::Session& session, Saver& saver, Listed const& one, SavedRemoval const& order)
{
    Emptied result{.listed = one, .problem = saving_obstacle(one, order.removal)};
    if (!result.problem.empty()) {
        return result;
    }
    std::optional<transfer::Scan> scan;
    try {
        scan.emplace(session, removing_scan(one, order));
        scan->require_readable();
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::no && error.code() != base::ExitCode::data) {
            throw;
        }
        result.problem = error.what(); // it is gone, exclusive, or delivers to another consumer only
        return result;
    }
    auto const& facts = scan->facts();
    if (auto const agreed = order.removal.doomed(one.queue);
        !order.any_number && !facts.is_stream() && agreed && facts.ready > *agreed) {
        result.problem = fmt::format("it now has {}, not {}; run the command again, or use --yes for any number",
                                     base::counted(facts.ready, "message"), base::format_count(*agreed));
        return result;
    }
    saver.save(*scan);
    auto const& report = scan->report();
    if (report.tally.repeated > 0) {
        session.console.warn(
            fmt::format("the connection was lost, so up to {} of queue \"{}\" may be in the file twice",
                        base::counted(report.tally.repeated, "message"), facts.queue.name));
    }
    if (report.missed > 0 && (facts.is_stream() || scan->ready_now() > 0)) {
        result.problem = "it stopped delivering before all its messages were saved";
    }
    result.next_offset = report.tally.next_offset.value_or(0);
    result.listed.queue.messages = result.listed.queue.messages_ready = report.tally.read;
    return result;
}

SaveOptions save_options(std::vector<Listed> const& chosen, SavedRemoval const& order)
{
    SaveOptions options{.file = order.file, .command = order.removal.verb(), .queues = {}, .verify = true};
    for (auto const& one : chosen) {
        options.queues.push_back(one.queue.name);
    }
    return options;
}

SaveOptions save_options(Backup const& backup)
{
    return {.file = backup.file, .command = "migrate", .queues = backup.queues, .verify = true};
}

/// For a queue that stays although messages were taken out of it, by this run or an interrupted one.
void add_whereabouts(session::Session& session, Contents const& contents, std::filesystem::path const& file,
                     queues::RemovalOutcome& outcome)
{
    auto const& queue = outcome.queue;
    std::uint64_t saved = 0;
    for (auto const& section : contents.sections) {
        saved += section.header.queue.name == queue.name ? section.totals.messages : 0;
    }
    if (!outcome.problem.empty() && saved > 0 && queue.type != "stream") {
        outcome.problem +=
            fmt::format(". The file {} has the only copy of {} that left the queue; to put {} back, run `{}`",
                        file.string(), base::counted(saved, "message"), saved == 1 ? "it" : "them",
                        queue_command(session, {"load", file.string(), "--from", queue.name}, queue.vhost));
    }
}

/// Empty when the queue is seen to hold nothing that the file lacks.
std::string why_not_deleted(session::Session& session, queues::QueueCounter& counter, Emptied const& one,
                            SavedRemoval const& order)
{
    constexpr auto k_two_ticks = std::chrono::seconds(12); // a quorum queue reports every 5 s by default
    auto queue = one.listed.queue;
    if (queue.type == "stream") {
        return transfer::Scan(session, removing_scan(one.listed, order)).has_from(one.next_offset)
                   ? "it has messages that arrived after the others were saved; stop its publishers first"
                   : "";
    }
    auto const current = counter.count(queue, session.clock.now() + k_two_ticks);
    if (current != queues::QueueCounter::Current::none && queue.messages > 0U) {
        return fmt::format("it still has {}, which the file lacks; stop its publishers and consumers first",
                           base::counted(*queue.messages, "message"));
    }
    return current == queues::QueueCounter::Current::all ? "" : "it is not known whether it is empty now";
}

} // namespace

std::string saving_obstacle(Listed const& queue, queues::Removal const& removal)
{
    auto const& figures = queue.queue;
    if (queue.has("QUEUE-DOWN")) {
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

void check_removal(session::Session& session, std::vector<Listed> const& chosen, SavedRemoval const& order)
{
    check_saving(session, save_options(chosen, order));
}

void remove_saving(session::Session& session, std::vector<Listed> const& chosen, SavedRemoval const& order,
                   std::vector<queues::RemovalOutcome>& outcomes)
{
    auto const conclude = [&](Emptied const& one) {
        management::Queue const& queue = one.listed.queue;
        outcomes.push_back({.queue = queue, .problem = one.problem, .code = base::ExitCode::no});
    };
    bool const continues = is_unfinished(order.file);
    Saver saver(session, save_options(chosen, order));
    if (continues) {
        session.console.note(fmt::format("continuing {}; the last messages of the interrupted run may be in it twice",
                                         part_of(order.file).string()));
    }
    std::vector<Emptied> to_delete;
    for (auto const& one : chosen) {
        auto emptied = empty_into(session, saver, one, order);
        if (order.removal.purge || !emptied.problem.empty()) {
            conclude(emptied);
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
    queues::QueueCounter counter(session);
    for (auto& one : to_delete) {
        one.problem = why_not_deleted(session, counter, one, order);
        if (one.problem.empty()) {
            auto removal = order.removal;
            removal.if_empty = one.listed.queue.type == "classic"; // the broker checks once more
            one.listed.queue.messages_unacknowledged = 0U;
            api.allow(session, queues::k_remove_time);
            outcomes.push_back(queues::remove_queue(api, one.listed.queue, removal));
        } else {
            conclude(one);
        }
        add_whereabouts(session, saver.contents(), order.file, outcomes.back());
    }
}

bool check_backup(session::Session& session, Backup const& backup)
{
    std::error_code unknown;
    if (backup.continues && std::filesystem::is_regular_file(backup.file, unknown)) {
        auto const checked = check_file(backup.file, session.stop);
        auto const& contents = checked.contents;
        auto const is_saved = [&](std::string const& name) {
            return std::any_of(contents.sections.begin(), contents.sections.end(),
                               [&](Section const& section) { return section.header.queue.name == name; });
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
        if (scan.report().missed > 0 && scan.facts().consumers == 0 && !scan.report().in_use) {
            throw base::Error(base::ExitCode::partial,
                              fmt::format("queue \"{}\" stopped delivering before all its messages were saved", queue),
                              "Nothing was migrated. Run the same command again.");
        }
    }
    saver.finish();
    note_saved(session, saver.contents(), backup.file);
}

} // namespace rmqha::dump
