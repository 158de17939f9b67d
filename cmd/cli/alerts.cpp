#include "cmd/cli/alerts.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/secret_files.hpp"

#include "base/secrets.hpp"

#include <fmt/format.h>

#include <utility>

namespace rmqha::cmd {
void add_alert_options(Command command, alerts::Receivers& options)
{
    auto const alerts = command.under("Alerts");
    alerts.add_text("--alertmanager", options.alertmanagers, "URL",
                    "send firing and resolved alerts to this Alertmanager; repeat for each member of a cluster");
    alerts.add_text("--alertmanager-cacert", options.cacert, "FILE",
                    "trusted CA certificates for an https Alertmanager, PEM");
    alerts.add_text("--alertmanager-token-file", options.token_file, "FILE",
                    "file with the Alertmanager's bearer token; read each time it is used");
    alerts.add_duration("--alert-lifetime", options.lifetime,
                        "an alert expires when it is not sent again within this time (default 5m)");
    alerts.add_text("--exec", options.commands, "COMMAND",
                    "run this shell command for each new and each resolved finding, with the finding as JSON on "
                    "standard input; repeat for more");
    alerts.add_duration("--exec-timeout", options.commands_time,
                        "time limit for all commands of one run together (default 2s)");
    command.unused_if({"--alertmanager-cacert", "--alertmanager-token-file", "--alert-lifetime"},
                      without({command.option("--alertmanager")}), "add --alertmanager");
    command.option("--exec-timeout").unused_if(without({command.option("--exec")}), "it limits the commands of --exec");
}

void add_alert_per_queue(Command command, alerts::Receivers& options)
{
    command.under("Alerts")
        .add_flag("--alert-per-queue", options.per_queue,
                  "give each queue its own alert, with the labels vhost and queue")
        .unused_if(without({command.option("--alertmanager")}), "add --alertmanager");
}

void withhold_alerts(alerts::Receivers& options, output::Console& console)
{
    for (auto const& url : std::exchange(options.alertmanagers, {})) {
        console.note(fmt::format("would send alerts to {}", base::masked_url(url)));
    }
    if (!std::exchange(options.commands, {}).empty()) {
        console.note("would run the commands of --exec for each new and each resolved finding");
    }
}

void check_receivers(alerts::Receivers const& options, output::Console& console)
{
    warn_if_readable(console, "--alertmanager-token-file", options.token_file);
    for (auto const& url : options.alertmanagers) {
        bool const http = url.starts_with("http://") || url.starts_with("https://");
        if (!http || url.size() <= url.find("://") + 3) {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("--alertmanager: \"{}\" is not a URL", base::masked_url(url)),
                              "Use a URL such as http://alertmanager:9093.");
        }
    }
    if (options.lifetime < std::chrono::seconds(1)) {
        throw base::Error(base::ExitCode::usage, "--alert-lifetime: too short",
                          "It must be longer than the time between runs.");
    }
    if (options.commands_time <= base::milliseconds(0)) {
        throw base::Error(base::ExitCode::usage, "--exec-timeout: too short", "No command could finish in that time.");
    }
}

} // namespace rmqha::cmd
