#include "cmd/cli/change.hpp"
#include "cmd/cli/differences.hpp"
#include "cmd/cli/message_options.hpp"
#include "cmd/queue/account_page.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/inspect_page.hpp"
#include "cmd/queue/reading.hpp"

#include "base/units.hpp"
#include "dump/file_scan.hpp"
#include "transfer/scan.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <memory>

namespace rmqha::cmd {

namespace {

struct InspectOptions {
    transfer::ScanOptions scan{.command = "queue inspect"};
    std::string file;
    Where where;
    std::vector<std::string> by;
    std::size_t samples = 3;
};

void answer_inspection(Context& context, Inspection const& inspection)
{
    if (context.wants_table()) {
        context.console.answer(inspection_page(inspection, context.console.layout()));
    } else {
        answer_json(context, inspection_json(inspection));
    }
    note_without_age(context.console, inspection.scan.tally.without_age);
}

transfer::Scan scan_of(Context& context, transfer::ScanOptions const& options)
{
    if (options.queue.empty()) {
        throw base::Error(base::ExitCode::usage, "queue inspect: no queue given", "Name one, or a dump with --file.");
    }
    try {
        return {context, options};
    } catch (base::Error const& error) {
        std::error_code unknown;
        if (!std::filesystem::is_regular_file(options.queue, unknown)) {
            throw;
        }
        throw base::Error(error.code(), error.what(), "To read the file of this name, put --file before it.");
    }
}

base::ExitCode inspect(Context& context, InspectOptions const& options)
{
    auto reading = options.scan;
    reading.selection = transfer::Selection(options.where.conditions);
    reading.accepted = context.accepted();
    reading.preview = context.dry_run();
    std::vector<transfer::MessageField> by;
    by.reserve(options.by.size());
    for (auto const& name : options.by) {
        by.emplace_back(name, "--by");
    }
    transfer::Summary summary(by, options.samples);
    transfer::Visitor const visitor{.take = [&](transfer::MessageView const& message) { summary.add(message); },
                                    .restart = [&] { summary = transfer::Summary(by, options.samples); }};
    if (!options.file.empty()) {
        auto const scan = dump::scan_file(context, options.file, reading, visitor);
        answer_inspection(
            context, {.facts = scan.facts, .where = options.where.conditions, .scan = scan.report, .summary = summary});
        return explain_account(context.console, scan.report.account, {.source = options.file, .verb = "seen"});
    }
    auto scan = scan_of(context, reading);
    if (context.dry_run()) {
        preview_scan(context, scan, "inspect", "");
        return base::ExitCode::ok;
    }
    scan.run(visitor);
    auto const& report = scan.report();
    answer_inspection(context,
                      {.facts = scan.facts(), .where = options.where.conditions, .scan = report, .summary = summary});
    return explain_scan(context.console, scan, "seen");
}

} // namespace

void add_queue_inspect(Command queue)
{
    auto const options = std::make_shared<InspectOptions>();
    auto const sub =
        queue.add_command("inspect", "Sum up the messages of a queue by origin, reason and age, and leave them there");
    sub.add_text("queue", options->scan.queue, "QUEUE",
                 "queue or stream to read; with --file, all its queues by default");
    auto const file =
        sub.add_text("--file", options->file, "FILE", "read this dump file instead of a queue; needs no broker")
            .only_reads();
    add_where(sub, options->where);
    sub.add_text("--by", options->by, "FIELD",
                 "also count by this field, such as header.x-exception-message or type; repeat for more");
    sub.add_number("--samples", options->samples, {.low = 0, .high = 1000}, "messages to show (default 3)");
    sub.add_number("-c,--count", options->scan.count, {.low = 1}, "stop after N messages");
    add_accept(sub).unused_if(with({file}), "reading a file has no objections");
    sub.set_examples({{"rmqha queue inspect dead", "where did they die, why, and when?"},
                      {"rmqha queue inspect dead --where origin=orders --by header.tenant", "whose orders failed?"},
                      {"rmqha queue inspect --file dead.dump", "the same for saved messages"},
                      {"rmqha queue inspect jobs -c 1", "show only the first message"}});
    sub.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, without_question(inspect), options);
}

} // namespace rmqha::cmd
