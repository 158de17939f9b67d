#include "cmd/monitor/serve_options.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/secret_files.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "config/option_file.hpp"
#include "health/snapshots.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;

void add_serve_options(Command command, ServeOptions& options)
{
    command.add_text("--listen", options.listen, "ADDRESS:PORT", "address for HTTP (default 127.0.0.1:15693)");
    command.add_text("--agent-listen", options.agent_listen, "ADDRESS:PORT[=NODE]",
                     "address for HAProxy agent checks; reports on NODE if given, otherwise on the node named by "
                     "agent-send; repeat for more");
    command.add_duration("--interval", options.interval,
                         "time between checks of the cluster (default 15s, at least 1s)");
    command.add_number("--top-queues", options.top_queues, {0, 1000},
                       "give the N longest queues their own metrics, and sum the others (default 20)");
    command.add_flag("--no-queues", options.no_queues, "do not check queues");
    auto const access = command.under("Access");
    access.add_text("--tls-cert", options.tls_cert, "FILE", "serve HTTPS with this certificate and its chain, PEM");
    access.add_text("--tls-key", options.tls_key, "FILE", "private key of the certificate, PEM");
    access.add_text("--bearer-token-file", options.bearer_token_file, "FILE",
                    "require the bearer token in this file, except for /healthz and /readyz");
    add_silence_option(command, options.rules);
    add_baseline_options(command, options.rules.baseline);
    add_status_vhosts(command, options.rules);
    add_rule_options(command, options.rules);
    add_alert_options(command, options.alerts);
    add_alert_per_queue(command, options.alerts);
    add_status_rules(command);
    command.option("--top-queues")
        .unused_if(with({command.option("--no-queues")}), "it is about queues; omit --no-queues");
}

void check(ServeOptions const& options)
{
    if (!options.alerts.alertmanagers.empty() && options.alerts.lifetime <= 2 * options.interval) {
        throw Error(ExitCode::usage, "--alert-lifetime: too short",
                    "Alerts are sent again every --interval. Set at least twice that time.");
    }
    check_interval(options.interval, std::chrono::seconds(1));
    if (options.alerts.commands_time > std::max(options.interval, alerts::Receivers{}.commands_time)) {
        throw Error(ExitCode::usage, "--exec-timeout: longer than --interval",
                    "The cluster is not checked while commands run. Use a separate service for longer tasks.");
    }
    if (options.tls_cert.empty() != options.tls_key.empty()) {
        bool const cert = options.tls_key.empty();
        throw Error(ExitCode::usage, fmt::format("{}: needs {} too", cert ? "--tls-cert" : "--tls-key",
                                                 cert ? "--tls-key" : "--tls-cert"));
    }
}

ServeSecrets read_secrets(ServeOptions const& options, output::Console& console)
{
    ServeSecrets secrets;
    if (!options.tls_cert.empty()) {
        warn_if_readable(console, "--tls-key", options.tls_key);
        secrets.tls = serve::ServerTls{config::read_option_file("--tls-cert", options.tls_cert),
                                       config::read_option_file("--tls-key", options.tls_key)};
    }
    if (!options.bearer_token_file.empty()) {
        warn_if_readable(console, "--bearer-token-file", options.bearer_token_file);
        secrets.token = config::read_token("--bearer-token-file", options.bearer_token_file);
    }
    return secrets;
}

std::vector<serve::AgentPort> listen_for_agents(ServeOptions const& options)
{
    std::vector<serve::AgentPort> ports;
    for (std::string const& text : options.agent_listen) {
        auto const equals = std::min(text.find('='), text.size());
        auto node = text.substr(std::min(equals + 1, text.size()));
        if (equals < text.size() && node.empty()) {
            base::fail(ExitCode::usage, "--agent-listen: \"{}\" has no node after the =", text);
        }
        ports.push_back(
            {serve::listen_at(serve::parse_endpoint("--agent-listen", text.substr(0, equals))), std::move(node)});
    }
    return ports;
}

} // namespace rmqha::cmd
