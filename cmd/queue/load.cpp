#include "dump/load.hpp"

#include "cmd/cli/differences.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/load_page.hpp"
#include "cmd/queue/move_page.hpp"
#include "cmd/queue/reading.hpp"

#include <memory>

namespace rmqha::cmd {

namespace {

struct LoadArguments {
    dump::LoadOptions load;
    std::string file;
    bool check = false;
};

ExitStatus load_file(Context& context, LoadArguments const& arguments)
{
    auto options = arguments.load;
    options.file = arguments.file;
    options.is_vhost_chosen = context.is_typed("--vhost");
    options.accepted = context.accepted();
    options.preview = context.dry_run();
    if (arguments.check) {
        answer_contents(context, arguments.file, dump::checked_contents(context, options));
        return base::ExitCode::ok;
    }
    dump::Load load(context, options);
    auto const obstacles = load.obstacles();
    auto const preview = [&] {
        answer_load_preview(context, load.reports(), obstacles);
        return base::ExitCode::ok;
    };
    if (!context.dry_run() && obstacles.size() > (context.wants_table() ? 1U : 0U)) { // else the error says it all
        preview();
    }
    auto const apply = [&] {
        for (auto const& report : load.reports()) {
            warn_of_differences(context.console, report.transfer);
        }
        auto const resume = dump::resuming_command(context, options);
        try {
            load.run([&] { return progress_line(context.console, options.window); });
        } catch (...) {
            answer_loaded(context, load.reports());
            note_how_to_resume(context.console, load.reports(), resume);
            throw;
        }
        answer_loaded(context, load.reports());
        return explain_unloaded(context.console, load.reports(), resume);
    };
    return run_change(context, {.plan = [&] { return ChangePlan{.objections = obstacles}; },
                                .preview = preview,
                                .apply = apply,
                                .has_own_keys = true});
}

} // namespace

void add_queue_load(Command queue)
{
    auto const arguments = std::make_shared<LoadArguments>();
    auto& load = arguments->load;
    auto const sub = queue.add_command("load", "Publish the messages of a dump file to a queue");
    sub.add_text("file", arguments->file, "FILE", "file that `queue dump` or --save has written").required();
    auto const to = sub.add_text("queue", load.to, "QUEUE",
                                 "queue to send them to, which must exist (default: the one they came from)");
    auto const from =
        sub.add_text("--from", load.from, "NAME", "of a file with several queues, load only this one").refuse_empty();
    auto const verify = sub.add_flag("--verify", load.verify,
                                     "read the queue afterwards, and check that it holds every message unchanged");
    auto const resume =
        sub.add_flag("--resume", load.resume, "continue an interrupted load; exit with 1 if there is none");
    auto const restart =
        sub.add_flag("--restart", load.restart, "load all messages, although an interrupted load has published some")
            .excludes(resume);
    auto const check =
        sub.add_flag("--check", arguments->check, "only check the file and list its queues; needs no broker")
            .only_reads()
            .excludes(to)
            .excludes(from)
            .excludes(verify)
            .excludes(resume)
            .excludes(restart);
    sub.add_number("--rate", load.rate, {.low = 1, .high = 100'000'000},
                   "messages per second (default: as fast as possible)");
    sub.add_number("--window", load.window, {.low = 1, .high = 65'535},
                   "messages in flight, and the most that can arrive twice after a failure (default 1000)");
    add_replace_key(sub, load.replaces_keys);
    add_accept(sub).excludes(check);
    sub.set_examples({{"rmqha queue load dead.dump", "back into the queue that was dumped"},
                      {"rmqha queue load dead.dump scratch --verify", "into another queue, and check the result"},
                      {"rmqha queue load dead.dump --check", "is the file intact?"}});
    sub.unused_if({"--rate", "--window", "--replace-key"}, with({check}), "--check loads nothing");
    sub.set_action({needs::k_transfer, Effect::changes, Scope::vhost}, load_file, arguments);
}

} // namespace rmqha::cmd
