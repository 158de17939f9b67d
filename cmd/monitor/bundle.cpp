#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/monitor/commands.hpp"
#include "cmd/monitor/reports.hpp"
#include "cmd/page/parts.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/units.hpp"
#include "bundle/contents.hpp"
#include "output/console.hpp"
#include "output/json.hpp"
#include "output/text.hpp"

#include <fmt/chrono.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

using base::ExitCode;

constexpr std::uint64_t k_default_log_bytes = 10'000'000;
constexpr std::uint64_t k_most_log_bytes = 100'000'000;
constexpr base::milliseconds k_bundle_time = std::chrono::minutes(2);

struct BundleOptions {
    std::string file;
    std::optional<std::uint64_t> log_bytes;
};

/// The command's context, with a share of its time: a part that hangs leaves the others theirs.
class PartContext final : public Context {
public:
    PartContext(Context& whole, base::TimePoint end, int parts_left)
        : Context(whole.console, whole.stop, whole.clock, whole.network),
          m_whole(whole),
          m_deadline(clock.now() + (end - clock.now()) / parts_left)
    {
    }

    config::Settings const& settings() override { return m_whole.settings(); }
    config::Configuration& configuration() override { return m_whole.configuration(); }
    base::Credentials const& credentials() override { return m_whole.credentials(); }
    base::TimePoint deadline(base::milliseconds /*default_time*/) override { return m_deadline; }
    output::Format format() const override { return m_whole.format(); }
    bool dry_run() const override { return m_whole.dry_run(); }
    Confirmation& confirmation() override { return m_whole.confirmation(); }

private:
    Context& m_whole;
    base::TimePoint m_deadline;
};

void collect_bundle(Context& context, BundleOptions const& options, bundle::Contents& contents)
{
    constexpr output::Layout k_layout{.width = 120};
    auto const end = context.deadline(k_bundle_time);
    int left = 6; // the hosts get two shares
    auto const part = [&](char const* name, auto const& collect) {
        contents.attempt(name, [&] {
            PartContext own(context, end, left--);
            auto const [text, json] = collect(own);
            contents.add(fmt::format("{}.txt", name), text);
            contents.add(fmt::format("{}.json", name), json);
        });
    };
    contents.add_definitions(PartContext(context, end, left--).deadline({}));
    part("status", [&](Context& own) {
        auto const status = collect_status(own);
        return std::pair(status_page(status, {k_layout, true}), status_json(status, output::Format::json));
    });
    part("usage", [&](Context& own) {
        auto const usage = collect_usage(own);
        return std::pair(usage_page(usage, k_layout), output::to_text(usage_json(usage)));
    });
    part("audit", [&](Context& own) {
        auto const audit = collect_audit(own);
        return std::pair(audit_page(audit, k_layout), audit_json(audit));
    });
    contents.attempt("settings and logs", [&] {
        auto const names = known_names(context);
        contents.add_hosts(make_runner(context, names), names, options.log_bytes.value_or(k_default_log_bytes), end);
    });
}

ExitCode write_bundle(Context& context, BundleOptions const& options)
{
    if (options.log_bytes > k_most_log_bytes) {
        throw base::Error(ExitCode::usage, "--log-size: at most 100MB");
    }
    auto const time = context.clock.wall();
    auto const folder =
        fmt::format("rmqha-bundle-{:%Y%m%d-%H%M%S}", fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
    auto const path = options.file.empty() ? folder + ".tar.gz" : options.file;
    if (std::error_code ignored; std::filesystem::exists(path, ignored)) {
        throw base::Error(ExitCode::usage, path + ": exists already", "Name a new file.");
    }
    context.settings();
    base::require_writable(path);
    bundle::Contents contents(context);
    collect_bundle(context, options, contents);
    auto const files = contents.files();
    if (files.size() == 1) {
        auto const& first = contents.missing().front();
        throw base::Error(ExitCode::unavailable,
                          fmt::format("nothing could be collected: {}: {}", first.part, first.reason),
                          base::advice("Check the nodes and the login with `{}`.", base::command("rmqha connect")));
    }
    auto const archive = bundle::archive_of(folder, files, time);
    if (!context.dry_run()) {
        base::write_file(path, archive);
    }
    auto const line = [&](std::string const& text) {
        return wrapped(output::escaped(text), context.console.layout().width, 2) + "\n";
    };
    auto page = line(fmt::format("{} {}: {}, {}", context.dry_run() ? "would write" : "wrote", path,
                                 base::counted(files.size(), "file"), base::format_size(archive.size())));
    auto missing = nlohmann::ordered_json::array();
    for (auto const& [part, reason] : contents.missing()) {
        page += line(fmt::format("missing: {}: {}", part, reason));
        missing.push_back({{"part", part}, {"reason", reason}});
    }
    for (auto const& file : contents.left_out()) {
        page += line("left out: " + file);
    }
    std::vector<std::string> paths;
    std::ranges::transform(files, std::back_inserter(paths), &bundle::File::path);
    answer(context,
           page + line("Secrets are left out, and no queue was read. Logs can quote messages: check them before you "
                       "share the file."),
           output::document({{"file", path},
                             {"dry_run", context.dry_run()},
                             {"bytes", archive.size()},
                             {"files", paths},
                             {"missing", missing},
                             {"left_out", contents.left_out()},
                             {"changed", !context.dry_run()}}));
    return missing.empty() ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_monitor_bundle(Command monitor)
{
    auto const options = std::make_shared<BundleOptions>();
    auto const command =
        monitor.add_command("bundle", "Put status, settings and logs into one archive, without secrets");
    command.add_text("file", options->file, "FILE", "new file to write (default rmqha-bundle-TIME.tar.gz)");
    command.add_size("--log-size", options->log_bytes,
                     "take this much from the end of each node's log, up to 100MB; 0 takes no logs (default 10MB)");
    command.set_examples({{"rmqha monitor bundle", "for a colleague or for support; exits 3 if some parts are missing"},
                          {"rmqha monitor bundle incident.tar.gz --log-size 50MB", "with more of each log"}});
    command.add_check([](Context& context) { warn_of_unused_vhost(context, "the bundle covers all vhosts"); });
    command.set_action({needs::k_hosts, Effect::writes_files, Scope::cluster}, write_bundle, options);
}

} // namespace rmqha::cmd
