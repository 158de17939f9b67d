#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/monitor/commands.hpp"

#include "base/tunnel.hpp"
#include "recording/recording.hpp"
#include "recording/taking.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace rmqha::cmd {
namespace {

using base::ExitCode;

constexpr base::milliseconds k_record_time = std::chrono::seconds(10); ///< of one moment

struct RecordOptions {
    base::milliseconds interval = std::chrono::seconds(10);
    std::optional<std::int64_t> count;
    std::optional<base::milliseconds> duration;
    std::string output;
    bool no_queues = false;
    OnlyVhosts vhosts;
};

/// Takes one moment after the other and hands each on before the next.
class Recorder {
public:
    Recorder(Context& context, RecordOptions const& options)
        : m_context(context),
          m_options(options),
          m_moments(context, {.queues = !options.no_queues, .vhosts = options.vhosts.as_set()})
    {
    }

    void run()
    {
        auto& clock = m_context.clock;
        auto const start = clock.now();
        auto const end = m_options.duration ? start + *m_options.duration : base::k_never;
        for (auto due = start; m_written < m_options.count.value_or(std::numeric_limits<std::int64_t>::max());) {
            take_one();
            // What took longer than the interval is not made up for.
            due = std::max(due + m_options.interval, clock.now());
            if (due >= end || m_written == m_options.count || m_context.console.closed()) {
                break;
            }
            clock.sleep_until(due, m_context.stop);
        }
    }

private:
    void take_one()
    {
        auto const patience = m_context.settings().deadline.value_or(k_record_time);
        try {
            write(m_moments.take(m_context.clock.now() + patience));
        } catch (base::TunnelError const& error) {
            if (m_written == 0) {
                throw;
            }
            if (std::exchange(m_reason, error.what()) != error.what()) {
                m_context.console.warn_incomplete("not recorded: " + m_reason);
            }
        }
    }

    void write(recording::Moment const& moment)
    {
        auto const& why = m_moments.not_reached();
        if (why && m_written == 0 && why->code() == ExitCode::denied) {
            throw base::Error(*why); // that will not become better
        }
        auto const reason = why ? std::string(why->what()) : std::string();
        if (reason != m_reason) {
            reason.empty() ? m_context.console.note("the cluster is reachable again")
                           : m_context.console.warn("recorded with data missing: " + reason);
            m_reason = reason;
        }
        auto const line = recording::to_line(moment);
        if (m_options.output.empty()) {
            m_context.console.answer(line);
            m_context.console.flush();
        } else {
            recording::append_line(m_options.output, line);
        }
        ++m_written;
    }

    Context& m_context;
    RecordOptions const& m_options;
    recording::Moments m_moments;
    std::int64_t m_written = 0;
    std::string m_reason; ///< why nobody answered the last time
};

ExitCode record(Context& context, RecordOptions options)
{
    check_interval(options.interval, std::chrono::milliseconds(100));
    if (context.dry_run() && !options.output.empty()) {
        context.console.note(fmt::format("would append to {}:", options.output));
        options.output.clear();
    }
    require_vhosts(context, options.vhosts);
    Recorder(context, options).run();
    return ExitCode::ok;
}

} // namespace

void add_monitor_record(Command monitor)
{
    auto const options = std::make_shared<RecordOptions>();
    auto const command = monitor.add_command("record", "Record snapshots of the cluster as lines of JSON");
    command.add_duration("--interval", options->interval, "time between snapshots (default 10s)");
    command.add_number("--count", options->count, {1, 1'000'000'000}, "stop after N snapshots");
    command.add_duration("--duration", options->duration, "stop after this time");
    command.add_text("--output", options->output, "FILE", "append to this file (default: standard output)");
    command.add_flag("--no-queues", options->no_queues, "do not check queues");
    add_only_vhost(command, options->vhosts, "record only the queues and policies of this vhost");
    command.set_examples({{"rmqha monitor record --output prod.ndjson", "record every ten seconds until interrupted"},
                          {"rmqha monitor record --count 1 --output prod.ndjson", "record one snapshot, from cron"},
                          {"rmqha monitor record --interval 1s --duration 10m --output drill.ndjson",
                           "record ten minutes in detail; compare with rmqha monitor diff"}});
    command.unused_if({"--interval", "--duration"}, with_value(command.option("--count"), {"1"}),
                      "--count 1 takes a single snapshot");
    command.set_action({needs::k_probing, Effect::writes_files, Scope::cluster}, record, options);
}

} // namespace rmqha::cmd
