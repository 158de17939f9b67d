#include "cmd/cli/change.hpp"
#include "cmd/cli/differences.hpp"
#include "cmd/cli/message_options.hpp"
#include "cmd/queue/account_page.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/reading.hpp"

#include "base/units.hpp"
#include "dump/saver.hpp"
#include "output/json.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <memory>

namespace rmqha::cmd {

namespace {

struct DumpOptions {
    transfer::ScanOptions scan{.command = "queue dump"};
    std::string file;
    Where where;
    bool verify = false;
    bool resume = false;
};

dump::SaveOptions saving_of(DumpOptions const& options)
{
    return {.file = options.file,
            .command = "dump",
            .queues = {options.scan.queue},
            .where = options.where.conditions,
            .verify = options.verify};
}

void check_dump_file(Context& context, DumpOptions const& options)
{
    dump::check_destination(options.file);
    if (dump::is_unfinished(options.file)) {
        dump::check_saving(context, saving_of(options));
    }
    auto const part = dumpfile::part_of(options.file).string();
    if (options.resume && !dump::is_unfinished(options.file)) {
        throw base::Error(base::ExitCode::no, fmt::format("--resume: no interrupted dump found: there is no {}", part),
                          "To start a new one, leave out --resume.");
    }
    if (!options.resume && dump::is_unfinished(options.file)) {
        throw base::Error(base::ExitCode::no, fmt::format("{} is left from an interrupted run", part),
                          "Continue it with --resume, or name another file.");
    }
}

void answer_dump(Context& context, DumpOptions const& options, transfer::Scan const& scan, dump::Saved const& saved,
                 std::uint64_t file_size)
{
    auto const& facts = scan.facts();
    auto const& report = scan.report();
    auto const skipped = report.tally.read - report.tally.selected;
    auto line = fmt::format(R"(dumped {} of queue "{}" in vhost "{}" to {} ({}, gzip) in {})",
                            base::counted(saved.totals.messages, "message"), facts.queue.name, facts.vhost,
                            options.file, base::format_size(file_size), base::format_duration(report.elapsed));
    line += saved.earlier > 0 ? fmt::format(", {} by an earlier run", base::format_count(saved.earlier)) : "";
    auto const decided = skipped - report.account.undecided;
    line += decided > 0 ? fmt::format(", {} not selected", base::format_count(decided)) : "";
    line += options.verify ? ", verified" : "";
    line += open_items(report.account);
    answer(context, output::escaped(line) + "\n",
           output::document({{"vhost", facts.vhost},
                             {"queue", facts.queue.name},
                             {"file", options.file},
                             {"where", options.where.conditions},
                             {"messages", saved.totals.messages},
                             {"earlier", saved.earlier},
                             {"not_selected", skipped},
                             {"body_bytes", saved.totals.body_bytes},
                             {"file_bytes", file_size},
                             {"crc32", saved.totals.crc32},
                             {"complete", report.has_read_all() && report.unreadable == 0},
                             {"account", account_json(report.account)},
                             {"unreadable", report.unreadable},
                             {"in_use", report.in_use},
                             {"at_delivery_limit", report.dropped.messages},
                             {"safety_copy", safety_copy_json(report.dropped)},
                             {"verified", options.verify ? nlohmann::ordered_json(true) : nlohmann::ordered_json()},
                             {"elapsed_ms", base::in_ms(report.elapsed)},
                             {"changed", true}}));
}

base::ExitCode dump_queue(Context& context, DumpOptions const& options)
{
    auto reading = options.scan;
    reading.selection = transfer::Selection(options.where.conditions);
    reading.accepted = context.accepted();
    reading.preview = context.dry_run();
    reading.complete_as_of = context.clock.now();
    check_dump_file(context, options);
    transfer::Scan scan(context, reading);
    if (context.dry_run()) {
        preview_scan(context, scan, "dump", " to " + options.file);
        return base::ExitCode::ok;
    }
    scan.require_readable();
    dump::Saver saver(context, saving_of(options));
    auto const saved = saver.save(scan);
    saver.finish();
    answer_dump(context, options, scan, saved, saver.contents().size);
    auto const& report = scan.report();
    note_without_age(context.console, report.tally.without_age);
    if (report.in_use && scan.facts().consumers == 0) {
        context.console.note("the queue was in use, so the file is not a point in time");
    }
    if (report.has_stored_offsets) {
        context.console.note("the offsets that consumers have stored in the stream are not in the file");
    }
    return explain_scan(context.console, scan, "dumped");
}

} // namespace

void add_queue_dump(Command queue)
{
    auto const options = std::make_shared<DumpOptions>();
    auto const sub = queue.add_command("dump", "Copy the messages of a queue or stream into a compressed file");
    sub.add_text("queue", options->scan.queue, "QUEUE", "queue or stream to read").required();
    sub.add_text("-o,--output", options->file, "FILE", "file to write; it must not exist").required();
    add_where(sub, options->where);
    sub.add_number("-c,--count", options->scan.count, {.low = 1}, "stop after N messages");
    sub.add_flag("--verify", options->verify, "read the file back, and check its counts and checksums");
    sub.add_flag("--resume", options->resume, "continue an interrupted dump; exit with 1 if there is none");
    add_accept(sub);
    sub.set_examples({{"rmqha queue dump dead -o dead.dump", "save all messages, and leave them in the queue"},
                      {"rmqha queue dump events -o week.dump --where 'age<7d'", "only those of the last week"}});
    sub.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, without_question(dump_queue), options);
}

} // namespace rmqha::cmd
