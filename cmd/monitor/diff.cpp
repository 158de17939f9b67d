#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/monitor/commands.hpp"
#include "cmd/monitor/diff_page.hpp"

#include "base/units.hpp"
#include "recording/recording.hpp"
#include "recording/taking.hpp"
#include "session/connection.hpp"

#include <fmt/format.h>

#include <memory>

namespace rmqha::cmd {
namespace {

using base::ExitCode;
using recording::Recording;
using recording::When;

constexpr base::milliseconds k_diff_time = std::chrono::seconds(10);

struct DiffOptions {
    std::string before;
    std::string after;
    std::string from;
    std::string to;
    OnlyVhosts vhosts;
};

/// The moment meant by `text`, or by `otherwise` when that is empty.
When when_of(std::string const& option, std::string const& text, char const* otherwise, Context& context)
{
    auto const when = recording::parse_when(text.empty() ? otherwise : text, context.clock.wall());
    if (!when) {
        throw base::Error(ExitCode::usage, fmt::format("{}: \"{}\" is not a snapshot", option, text),
                          "Use first, last, a position (2, -2), a time (2026-01-31T12:00:00Z) or an age (90s, 2h).");
    }
    return *when;
}

void tell_damage(Context& context, std::string const& path, Recording const& recording)
{
    if (recording.damaged() > 0) {
        context.console.warn(fmt::format("{}: skipped {} damaged {}", path, recording.damaged(),
                                         recording.damaged() == 1 ? "line" : "lines"));
    }
}

recording::Moment now(Context& context, OnlyVhosts const& vhosts)
{
    auto const deadline = deadline_after_login(context, k_diff_time);
    recording::Moments moments(context, {.vhosts = vhosts.as_set()});
    auto moment = moments.take(deadline - health::k_last_words);
    if (auto const& why = moments.not_reached()) {
        throw base::Error(*why);
    }
    return moment;
}

ExitCode diff(Context& context, DiffOptions const& options)
{
    bool const one_file = options.after.empty() && !options.to.empty();
    auto const from = when_of("--from", options.from, one_file ? "first" : "last", context);
    auto const to = when_of("--to", options.to, "last", context);
    Recording const first(options.before);
    tell_damage(context, options.before, first);
    Comparison comparison;
    comparison.before = first.moment(from);
    comparison.before_from = options.before;
    if (one_file) {
        comparison.after = first.moment(to);
        comparison.after_from = options.before;
    } else if (options.after.empty()) {
        comparison.after = now(context, options.vhosts);
        comparison.after_from = "now";
    } else {
        Recording const second(options.after);
        tell_damage(context, options.after, second);
        comparison.after = second.moment(to);
        comparison.after_from = options.after;
    }
    comparison.difference = recording::difference_of(comparison.before, comparison.after);
    auto& console = context.console;
    switch (context.format()) {
    case output::Format::table:
        console.answer(diff_page(comparison, console.layout()));
        break;
    case output::Format::json:
        console.answer(diff_json(comparison));
        break;
    case output::Format::ndjson:
        console.answer(diff_ndjson(comparison));
        break;
    }
    if (!comparison.difference.empty()) {
        return ExitCode::no;
    }
    return comparison.difference.not_compared.empty() ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_monitor_diff(Command monitor)
{
    auto const options = std::make_shared<DiffOptions>();
    auto const command = monitor.add_command("diff", "Show what changed between two snapshots, or since one");
    command
        .add_text("before", options->before, "FILE",
                  "file written by rmqha monitor record, or monitor status --format json")
        .required();
    command.add_text("after", options->after, "FILE",
                     "second file to compare with (default: the live cluster, unless --to is given)");
    command.add_text("--from", options->from, "WHEN",
                     "snapshot of the first file: first, last, a position (2, -2), a time or an age (2h); default "
                     "last, or first if only --to is given");
    command.add_text("--to", options->to, "WHEN",
                     "snapshot of the second file, or of the first if there is only one (default last)");
    add_only_vhost(command, options->vhosts, "for a recording of only this vhost, when it is compared with now");
    command.set_examples(
        {{"rmqha monitor diff prod.ndjson", "changes since the last snapshot; exits 0 if there are none, 1 if some"},
         {"rmqha monitor diff prod.ndjson --from 2h", "changes within the last two hours"},
         {"rmqha monitor diff drill.ndjson --from first --to last",
          "differences between the start and the end of a drill"},
         {"rmqha monitor diff before.json after.json --format json", "compare two saved reports of monitor status"}});
    command.set_action({needs::k_probing, Effect::reads, Scope::cluster}, diff, options);
}

} // namespace rmqha::cmd
