#include "cmd/cli/change.hpp"
#include "cmd/cli/command.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/page/publish_progress.hpp"
#include "cmd/publish/input.hpp"
#include "cmd/publish/preview.hpp"
#include "cmd/publish/report.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "base/units.hpp"
#include "messaging/checkpoint.hpp"
#include "messaging/failed_file.hpp"
#include "messaging/publisher.hpp"
#include "session/connection.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <tuple>
#include <utility>

namespace rmqha::cmd {

namespace {

struct PublishOptions {
    PublishInput input;
    bool no_mandatory = false;
    bool no_ids = false;
    bool no_confirm = false;
    std::optional<std::string> failed;
    std::optional<std::string> checkpoint;
    messaging::PublishOptions publish;
};

void show(Context& context, messaging::Ledger const& ledger)
{
    context.console.clear_progress();
    if (context.wants_table()) {
        context.console.answer(summary(ledger));
    } else {
        context.console.answer(ledger_json(ledger, context.format() == output::Format::json));
    }
}

bool is_piped(PublishInput const& input)
{
    std::error_code ignored;
    auto const status =
        std::filesystem::status(input.file.empty() || input.file == "-" ? "/dev/stdin" : input.file, ignored);
    return !input.body && (is_fifo(status) || is_socket(status));
}

/// Sees what failed safe on disk; tells, and returns false, when it is not, or nobody wanted it.
bool keep(output::Console& console, std::optional<messaging::FailedFile>& failed)
{
    try {
        if (!failed) {
            return false;
        }
        failed->sync();
        if (failed->added() > 0) {
            console.warn(fmt::format("{} appended to \"{}\"", base::format_count(failed->added()), failed->path()));
        }
        return true;
    } catch (base::Error const& error) {
        console.error(error.what(), error.hint());
        return false;
    }
}

/// Throws on what ended the run, but not as "partial" when what failed is not kept: who sends the file again would miss
/// some.
[[noreturn]] void rethrow(bool incomplete)
{
    try {
        throw;
    } catch (base::Error const& error) {
        if (incomplete && error.code() == base::ExitCode::partial) {
            throw base::Error(base::ExitCode::unavailable, error.what(), error.hint());
        }
        throw;
    }
}

std::optional<messaging::Checkpoint> open_checkpoint(PublishOptions const& options, std::string const& vhost,
                                                     std::optional<messaging::FailedFile>& failed)
{
    if (!options.checkpoint) {
        return std::nullopt;
    }
    messaging::CheckpointOptions opening{
        .path = *options.checkpoint, .target = target_of(options.input, vhost), .window = options.publish.window};
    if (failed) {
        std::error_code ignored;
        if (std::filesystem::equivalent(failed->path(), opening.path, ignored)) {
            throw base::Error(base::ExitCode::usage, "--checkpoint and --failed name the same file",
                              "Use a different file for each.");
        }
        opening.keep_failed = [&failed] { failed->sync(); };
    }
    return std::optional<messaging::Checkpoint>(std::in_place, std::move(opening));
}

/// What to do about the messages that did not make it.
base::Advice hint_for(PublishOptions const& options, messaging::FailedFile const* kept)
{
    if (kept != nullptr) {
        return "Send them again with: " + base::command("rmqha publish --ndjson --file {}", kept->path());
    }
    return options.checkpoint && !options.failed ? "Run the same command again to resume at the first failed message. "
                                                   "To skip failed messages, add --failed FILE."
                                                 : "";
}

/// Whether the input was written to after an earlier run, as a log is.
bool has_changed_since(int input, std::string const& checkpoint)
{
    struct stat of_input {};
    struct stat of_checkpoint {};
    return ::fstat(input, &of_input) == 0 && ::stat(checkpoint.c_str(), &of_checkpoint) == 0 &&
           std::tie(of_input.st_mtim.tv_sec, of_input.st_mtim.tv_nsec) >=
               std::tie(of_checkpoint.st_mtim.tv_sec, of_checkpoint.st_mtim.tv_nsec);
}

/// Unless the file is seen to grow, its last line may be complete, and must not be taken for published.
base::ExitCode report_unfinished(output::Console& console, bool is_followed)
{
    constexpr auto* k_text = "the last line has no line end yet, and was not published";
    if (is_followed) {
        console.note(k_text);
        return base::ExitCode::ok;
    }
    console.error(k_text, fmt::format("Run the same command again when the line is complete, or when the file has not "
                                      "changed for {} minutes.",
                                      messaging::k_unfinished_time.count()));
    return base::ExitCode::partial;
}

/// The writer of a pipe, such as `rmqha consume`, may have no copy of what was read.
void save_rejected(output::Console& console, std::string_view input)
{
    auto const file = base::state_home() / "safety-copies" / fmt::format("rejected-{}.txt", base::random_name());
    try {
        base::write_file(file, input);
        console.warn(fmt::format("the rejected input, and what was read behind it, is saved in \"{}\"", file.string()));
    } catch (base::Error const& error) {
        console.error(fmt::format("the rejected input cannot be saved: {}", error.what()), "");
    }
}

base::ExitCode publish(Context& context, PublishOptions const& options)
{
    if (context.dry_run()) {
        return preview_publishing(context, options.input);
    }
    auto const& settings = context.settings();
    auto publishing = options.publish;
    publishing.confirms = !options.no_confirm;
    publishing.mandatory = !options.no_mandatory && !options.no_confirm;
    publishing.identify = !options.no_ids;
    publishing.one_target = !options.input.ndjson;
    publishing.blocked_timeout = settings.blocked_timeout;
    publishing.connection_attempts = settings.connection_attempts;
    publishing.retry_delay = settings.retry_delay;
    publishing.deadline = settings.deadline ? context.deadline(*settings.deadline) : base::k_never;

    if (publishing.confirms && publishing.confirm_timeout == base::milliseconds{0}) {
        throw base::Error(base::ExitCode::usage, "--confirm-timeout: must be greater than 0s",
                          "Allow a few seconds, or use --no-confirm.");
    }
    std::optional<messaging::FailedFile> failed;
    if (options.failed) {
        failed.emplace(*options.failed);
    }
    context.credentials(); // before the input: with --password-file - the first line of it
    bool is_unfinished = false;
    auto input = options.input;
    if (options.checkpoint) {
        input.on_unfinished = [&is_unfinished] { is_unfinished = true; };
    }
    auto source = make_source(context, input, publishing.deadline);
    if (failed) {
        failed->refuse_as_input(source->fd());
    } else if (publishing.confirms && !options.checkpoint && is_piped(options.input)) {
        failed.emplace(); // what came from it is nowhere else
    }
    if (!options.checkpoint && is_piped(options.input)) {
        source = messaging::make_salvaging_source(std::move(source),
                                                  [&](std::string_view rest) { save_rejected(context.console, rest); });
    }
    if (failed) {
        source = messaging::make_guarded_source(std::move(source), [&] { return failed->good(); });
    }
    auto& console = context.console;
    bool const is_followed = options.checkpoint && has_changed_since(source->fd(), *options.checkpoint);
    auto checkpoint = open_checkpoint(options, settings.vhost, failed);
    if (checkpoint) {
        checkpoint->resume(*source, context.stop, publishing.deadline);
        publishing.run = checkpoint->record().run;
        publishing.before = checkpoint->record().position.messages;
        if (publishing.before > 0 && source->at_end()) {
            checkpoint->save(true);
            console.note(fmt::format("nothing left to publish: according to \"{}\", the whole input has been processed",
                                     *options.checkpoint));
            show(context, {.before = publishing.before});
            return base::ExitCode::ok;
        }
    }
    auto connector = make_connector(context, "publish");
    PublishProgress progress(publishing.window);
    messaging::PublishObserver observer;
    observer.progress = [&](messaging::Ledger const& ledger, std::size_t in_flight, std::string const& node) {
        console.progress(progress.line({.ledger = ledger,
                                        .in_flight = in_flight,
                                        .node = node,
                                        .total = source->total(),
                                        .extent = source->extent()}));
    };
    observer.note = [&](std::string const& text) { console.note(text); };
    if (failed) {
        observer.failed = [&](messaging::Message const& message, messaging::Fate fate, std::string const& reason) {
            failed->add(message, fate, reason);
        };
    }
    messaging::Publisher publisher(connector, publishing, std::move(observer), context.stop);
    try {
        publisher.run(*source, checkpoint ? &*checkpoint : nullptr);
    } catch (...) {
        bool const kept = keep(console, failed); // first: who reads the summary may be gone, or its disk full
        show(context, publisher.ledger());
        if (checkpoint) {
            console.note(fmt::format("{} messages of the input are done; run the same command again to continue",
                                     base::format_count(checkpoint->record().position.messages)));
        }
        rethrow(failed && !kept);
    }
    auto const& ledger = publisher.ledger();
    bool const kept = ledger.failed() > 0 && keep(console, failed);
    show(context, ledger);
    if (ledger.failed() == 0) {
        if (!publishing.confirms && ledger.losses > 0) {
            console.error("a connection was lost, and with it all messages that the broker had not read yet",
                          "Remove --no-confirm to have lost messages sent again.");
            return base::ExitCode::partial;
        }
        return is_unfinished ? report_unfinished(console, is_followed) : base::ExitCode::ok;
    }
    console.error(fmt::format("{} of {} messages were not published; first failure: {}",
                              base::format_count(ledger.failed()), base::format_count(ledger.read),
                              ledger.first_failure),
                  hint_for(options, kept ? &*failed : nullptr));
    if (failed && !kept) {
        return base::ExitCode::unavailable; // as in rethrow()
    }
    return ledger.alike == ledger.read ? ledger.refusal : base::ExitCode::partial;
}

} // namespace

void add_publish(Command root)
{
    auto const options = std::make_shared<PublishOptions>();
    auto const sub = root.add_command("publish", "Publish messages and wait until the broker has confirmed each one");
    add_publish_input(sub, options->input);
    auto const window = sub.add_number("--window", options->publish.window, {.low = 1, .high = 1'000'000},
                                       "unconfirmed messages in flight (default 1000)");
    sub.add_number("--rate", options->publish.rate, {.low = 1, .high = 100'000'000},
                   "messages per second (default: as fast as possible)");
    sub.add_flag("--no-mandatory", options->no_mandatory,
                 "let the broker drop unroutable messages instead of returning them");
    auto const no_confirm =
        sub.add_flag("--no-confirm", options->no_confirm, "do not ask for confirms; losses go unnoticed")
            .excludes(window);
    sub.add_duration("--confirm-timeout", options->publish.confirm_timeout,
                     "try another node after this long without a confirm (default 20s)");
    sub.add_duration("--nack-timeout", options->publish.nack_timeout,
                     "how long to retry a message that the broker refuses (default 10s)")
        .excludes(no_confirm);
    sub.under(k_properties_heading)
        .add_flag("--no-ids", options->no_ids, "do not add a message-id and the header x-rmqha-seq");
    sub.add_text("--failed", options->failed, "FILE",
                 "append messages that were not published to this file, in the format of --ndjson")
        .excludes(no_confirm);
    sub.add_text("--checkpoint", options->checkpoint, "FILE",
                 "record progress in this file, so that the same command continues where it stopped")
        .excludes(no_confirm);
    sub.set_examples(
        {{"rmqha publish -r jobs \"hello\"", "publish one message to the queue jobs"},
         {"rmqha publish -r jobs --lines < jobs.txt", "publish each line as a message"},
         {"rmqha publish -e events -r user.new -H tries:int=1 -f user.json",
          "publish a file with a header to an exchange"},
         {"rmqha publish -e events -r user.new --dry-run", "which queues would get it, and by which bindings?"},
         {"rmqha publish --ndjson -f out.ndjson --failed failed.ndjson",
          "publish messages saved by consume --format ndjson; keep those that fail"},
         {"rmqha publish --ndjson -f out.ndjson --override -e '' -r scratch",
          "replay saved messages into another queue"},
         {"rmqha publish -r jobs --lines -f jobs.txt --checkpoint jobs.checkpoint",
          "publish a large file; run the same command again after a failure"},
         {"rmqha publish -e events -r 'user.{country}' --lines < users.ndjson",
          "take the routing key from each line's JSON"}});
    sub.unused_if(
        {"--rate", "--window"},
        without({sub.option("--lines"), sub.option("--null"), sub.option("--ndjson"), sub.option("--repeat")}),
        "the input is a single message; for many, add --lines or --repeat");
    std::vector<Option> replacements;
    for (auto const* const name : {"--exchange", "--routing-key", "--header", "--content-type", "--content-encoding",
                                   "--transient", "--priority", "--correlation-id", "--reply-to", "--expiration",
                                   "--message-id", "--timestamp", "--type", "--user-id", "--app-id"}) {
        replacements.push_back(sub.option(name));
    }
    sub.option("--override")
        .unused_if(without(replacements),
                   "nothing is given to replace the envelopes' values; add --exchange or --routing-key")
        .safeguard();
    sub.set_action({needs::k_load | Need::publishing, Effect::changes, Scope::vhost}, without_question(publish),
                   options);
}

} // namespace rmqha::cmd
