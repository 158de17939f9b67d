#include "cmd/cli/differences.hpp"
#include "cmd/site/commands.hpp"
#include "cmd/site/status_page.hpp"

#include "base/file.hpp"
#include "health/report.hpp"
#include "output/json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

enum class SiteFormat { table, json, ndjson, nagios, prometheus };

struct SiteStatusOptions {
    site::PairNames names;
    site::StatusLimits limits;
    base::milliseconds probe_timeout = std::chrono::seconds(10);
    std::optional<SiteFormat> format;
    std::string textfile;
};

ExitStatus print_report(output::Console& console, SiteReport const& report, SiteFormat format)
{
    if (format == SiteFormat::table) {
        console.answer(site_status_page(report, console.layout()));
    } else if (format == SiteFormat::nagios) {
        console.answer(site_status_nagios(report));
    } else if (format == SiteFormat::prometheus) {
        console.answer(site::metrics_of(report.status, report.findings));
    } else {
        console.answer(output::to_text(site_status_json(report), format == SiteFormat::json));
    }
    console.flush();
    return ExitStatus(health::nagios_code(health::state_of(report.findings)));
}

SiteReport report_of_failure(base::Error const& error, site::PairNames const& names)
{
    return {{.time = std::chrono::system_clock::now(),
             .active = {.name = names.active, .failure = error.what()},
             .standby = {names.standby}},
            {{"SITE-NOT-CHECKED", health::Severity::unknown, "sites", error.what(), error.hint(), "check"}}};
}

SiteReport check_sites(Context& context, SiteStatusOptions const& options)
{
    auto limits = options.limits;
    limits.accepted = context.accepted();
    site::Pair pair(context, checked(context, options.names), "site status");
    pair.refresh();
    bool const probes = !context.dry_run() && !pair.active().session().settings().read_only &&
                        !pair.standby().session().settings().read_only;
    auto status =
        site::get_status(pair, {.probe_timeout = probes ? std::optional(options.probe_timeout) : std::nullopt});
    auto findings = site::findings_of(status, limits);
    return {std::move(status), std::move(findings)};
}

ExitStatus show_site_status(Context& context, SiteStatusOptions& options)
{
    auto const shared = context.format() == output::Format::json ? SiteFormat::json : SiteFormat::ndjson;
    options.format = options.format.value_or(context.wants_table() ? SiteFormat::table : shared);
    auto const save = [&](SiteReport const& report) {
        if (!options.textfile.empty() && !context.dry_run()) {
            base::write_file(options.textfile, site::metrics_of(report.status, report.findings), 0644);
        }
    };
    SiteReport report;
    try {
        report = check_sites(context, options);
    } catch (base::Error const& error) { // an earlier OK must not stay in the file
        save(report_of_failure(error, options.names));
        throw;
    }
    save(report);
    return print_report(context.console, report, *options.format);
}

ExitStatus show_failure(output::Console& console, base::Error const& error, SiteStatusOptions const& options)
{
    try {
        if (auto const format = options.format.value_or(SiteFormat::table); format != SiteFormat::table) {
            return print_report(console, report_of_failure(error, options.names), format);
        }
    } catch (...) { // stdout has failed too
    }
    console.error(error.what(), error.hint());
    return ExitStatus(health::nagios_code(health::Severity::unknown));
}

} // namespace

void add_site_status(Command site)
{
    auto options = std::make_shared<SiteStatusOptions>();
    auto const command = site.add_command(
        "status", "Show lag, drift, and what a disaster would cost: exits 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN");
    add_pair(command, options->names);
    command.add_choice("--format", options->format,
                       {{"table", SiteFormat::table},
                        {"json", SiteFormat::json},
                        {"ndjson", SiteFormat::ndjson},
                        {"nagios", SiteFormat::nagios},
                        {"prometheus", SiteFormat::prometheus}},
                       "output format (default table)");
    command.add_text("--textfile", options->textfile, "FILE", "also write Prometheus metrics to this file, atomically");
    command.add_duration("--lag-max", options->limits.lag_max, "warn when copies are further behind (default 30s)");
    command.add_number("--repeats-max", options->limits.repeats_max, {},
                       "warn when a disaster would repeat more messages of one queue (default 100000)");
    command.add_duration("--probe-timeout", options->probe_timeout, "how long to wait for the probes (default 10s)");
    add_accept(command,
               {site::k_backlog_key, "default-exchange", "exchange-type", "stream", "queue-type", "transient", "name"},
               "do not warn about this gap in coverage; repeatable");
    command.set_examples({{"rmqha site status --active east --standby west", "probe every link, and compare the sites"},
                          {"rmqha site status --active east --standby west --format nagios", "as a Nagios plugin"}});
    command.set_action({needs::k_sites, Effect::writes_files, Scope::sites},
                       [options](Context& context) { return show_site_status(context, *options); });
    command.set_failed([options](output::Console& console, base::Error const& error) {
        return show_failure(console, error, *options);
    });
}

} // namespace rmqha::cmd
