#include "alerts/notices.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/rules.hpp"
#include "cmd/monitor/commands.hpp"
#include "cmd/monitor/serve_options.hpp"

#include "alerts/alerts.hpp"
#include "base/units.hpp"
#include "config/credentials.hpp"
#include "health/prometheus.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "serve/agent_server.hpp"
#include "serve/answers.hpp"
#include "serve/http_server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <memory>
#include <set>

namespace rmqha::cmd {
namespace {

using base::Error;

constexpr base::milliseconds k_serve_time = std::chrono::seconds(10);

/// Asks the cluster every interval and puts what came on the board. For one thread.
class Collector {
public:
    Collector(Context& context, ServeOptions const& options, serve::Board& board)
        : m_context(context),
          m_options(options),
          m_board(board),
          m_snapshots(context, {.queues = !options.no_queues,
                                .replica_lag = options.rules.defaults.replica_lag_max.has_value(),
                                .clients = options.rules.defaults.clients,
                                .end_to_end = options.rules.end_to_end,
                                .flow = followed_flow(context.settings(), options.rules, !options.no_queues),
                                .supervisors = health::Supervisors::all,
                                .vhosts = options.rules.vhosts.as_set()})
    {
    }

    /// Until a stop: throws Interrupted then; and what health::Snapshots throws.
    [[noreturn]] void run()
    {
        while (true) {
            auto const start = m_context.clock.now();
            collect(start + collection_time(m_context));
            m_context.clock.sleep_until(std::max(start + m_options.interval, m_context.clock.now()), m_context.stop);
        }
    }

    /// What one collection may take.
    static base::milliseconds collection_time(Context& context)
    {
        return context.settings().deadline.value_or(k_serve_time);
    }

private:
    void collect(base::TimePoint deadline)
    {
        auto snapshot = m_snapshots.take(deadline);
        snapshot.unsynced_since = alerts::unsynced_since(m_counted);
        auto const why = why_not_reached(snapshot);
        tell(why ? why->what() : std::string());
        exit_for_new_password(why);
        auto report = report_of(snapshot, why);
        auto collected = serve::after(*m_board.get(), {.snapshot = std::move(snapshot),
                                                       .problem = why ? why->what() : std::string(),
                                                       .ended = m_context.clock.now()});
        report.snapshot = collected.latest->snapshot;
        alerts::compare(m_counted, report, !why);
        // Before the alerts: load balancers do not wait for commands. Until these are told anew, who could not be told
        // the last time stays in the figures.
        auto const found = report.findings.size();
        report.findings.insert(report.findings.end(), m_missed.begin(), m_missed.end());
        show(std::move(collected), report, !why);
        report.findings.resize(found);
        if (alert(report)) {
            show(*m_board.get(), report, !why);
        }
    }

    /// A password that never worked is reported in the metrics for a while first.
    void exit_for_new_password(std::optional<Error> const& why)
    {
        m_may_exit_at = why ? m_may_exit_at : m_context.clock.now();
        if (why && m_context.clock.now() >= m_may_exit_at) {
            config::exit_for_new_credentials(*why);
        }
    }

    void show(serve::Collected collected, health::Report const& report, bool reached)
    {
        collected.metrics = health::prometheus_text(
            report, {.top_queues = static_cast<std::size_t>(m_options.top_queues), .reached = reached});
        m_board.put(std::move(collected));
    }

    health::Report report_of(health::Snapshot const& snapshot, std::optional<Error> const& why)
    {
        auto report = health::make_report(snapshot, all_checks(m_options.rules, !m_options.no_queues),
                                          rules_of(m_context.settings(), m_options.rules));
        report.context = cluster_label(m_context.settings());
        if (why) {
            report.findings = {unreached(*why, snapshot, health::Severity::critical, report.checks)};
        } else {
            auto restarts = health::restarts_of(m_uptimes, snapshot);
            report.silenced += health::silence(restarts, report.rules.silences);
            report.findings.insert(report.findings.end(), restarts.begin(), restarts.end());
            m_uptimes.updated = snapshot.taken;
        }
        return report;
    }

    /// True when somebody could not be told, now or the last time: the report has other findings then.
    bool alert(health::Report& report)
    {
        report.untold = std::move(m_notices);
        alerts::add_notices(report, m_options.alerts.commands);
        auto const untold =
            alerts::tell(m_context, m_options.alerts, report, m_context.clock.now() + time_for(m_options.alerts));
        m_notices = std::move(report.untold);
        for (auto const& problem : untold) {
            if (m_untold.insert(problem.evidence).second) {
                m_context.console.warn(problem.evidence);
            }
        }
        if (untold.empty()) {
            m_untold.clear();
        }
        for (auto const& [code, answer] : {std::pair("ALERTMANAGER", "all Alertmanagers accept alerts again"),
                                           std::pair("EXEC", "the --exec commands succeed again")}) {
            auto const fails = [code](health::Finding const& finding) { return finding.code == code; };
            if (std::ranges::any_of(m_missed, fails) && std::ranges::none_of(untold, fails)) {
                m_context.console.note(answer);
            }
        }
        report.findings.insert(report.findings.end(), untold.begin(), untold.end());
        bool const news = !untold.empty() || !m_missed.empty();
        m_missed = untold;
        return news;
    }

    /// Once per change: this is the log of a service.
    void tell(std::string const& problem)
    {
        if (problem != m_problem) {
            if (problem.empty()) {
                m_context.console.note("the cluster is reachable again");
            } else {
                m_context.console.warn(problem);
            }
            m_problem = problem;
        }
    }

    Context& m_context;
    ServeOptions const& m_options;
    serve::Board& m_board;
    health::Snapshots m_snapshots;
    std::string m_problem;
    base::TimePoint m_may_exit_at = m_context.clock.now() + std::chrono::minutes(1);
    alerts::CountedFindings m_counted;     ///< up to the last collection
    health::CheckState m_uptimes;          ///< of the nodes, when they last told them; nothing else of it
    std::vector<health::Notice> m_notices; ///< commands have not taken them yet
    std::set<std::string> m_untold;        ///< troubles with alerts that the log tells already
    std::vector<health::Finding> m_missed; ///< the same, of the last collection
};

void warn_of_strangers(output::Console& console, serve::Listener const& http, bool tls, bool token)
{
    if (!http.loopback && !(tls && token)) {
        console.warn(fmt::format("{}: other machines can access this {}", to_text(http.endpoint),
                                 tls     ? "without a token; see --bearer-token-file"
                                 : token ? "without TLS, so the token can be intercepted; see --tls-cert"
                                         : "without TLS and without a token; see --tls-cert and --bearer-token-file"));
    }
}

base::ExitCode serve_cluster(Context& context, ServeOptions options)
{
    check(options);
    check_receivers(options.alerts, context.console);
    require_test_messages_allowed(context, options.rules.end_to_end);
    require_vhosts(context, options.rules.vhosts);
    if (context.dry_run()) {
        withhold_alerts(options.alerts, context.console);
    }
    auto const& settings = context.settings();
    auto const secrets = read_secrets(options, context.console);
    auto http_port = serve::listen_at(serve::parse_endpoint("--listen", options.listen));
    auto agent_ports = listen_for_agents(options);
    warn_of_strangers(context.console, http_port, secrets.tls.has_value(), !secrets.token.empty());

    serve::Board board;
    Collector collector(context, options, board);
    auto const pause = std::max(options.interval, time_for(options.alerts)); // the longest between two collections
    serve::Terms const terms{.cluster = cluster_label(settings),
                             .token = secrets.token,
                             .patience = options.interval + pause + Collector::collection_time(context)};
    std::atomic<std::uint64_t> scrapes{0};
    auto const answer = [&](serve::Request const& request) {
        serve::Moment const moment{.now = context.clock.now(),
                                   .scrapes = request.path == "/metrics" ? ++scrapes : scrapes.load()};
        return serve::respond(request, *board.get(), terms, moment);
    };
    std::string places = fmt::format("{}://{}/metrics", secrets.tls ? "https" : "http", to_text(http_port.endpoint));
    for (auto const& port : agent_ports) {
        places += fmt::format(", agent checks{} at {}", port.node.empty() ? "" : " of " + port.node,
                              to_text(port.listener.endpoint));
    }
    serve::HttpServer const http(std::move(http_port.socket), answer, secrets.tls ? &*secrets.tls : nullptr);
    serve::AgentServer const agents(std::move(agent_ports), [&](std::string const& node) {
        return serve::agent_answer(node, *board.get(), terms, context.clock.now());
    });
    context.console.note(
        fmt::format("serving {}; checking the cluster every {}", places, base::format_duration(options.interval)));
    try {
        collector.run();
    } catch (base::Interrupted const&) {
        // How a service ends that has done all it should: not a failure, to systemd least of all.
        context.console.note("stopped");
        return base::ExitCode::ok;
    }
}

} // namespace

void add_monitor_serve(Command monitor)
{
    auto options = std::make_shared<ServeOptions>();
    auto const command = monitor.add_command("serve", "Serve metrics for Prometheus and agent checks for HAProxy");
    add_serve_options(command, *options);
    command.set_examples({{"rmqha monitor serve", "serve http://127.0.0.1:15693/metrics until stopped"},
                          {"rmqha monitor serve --agent-listen 127.0.0.1:15694",
                           "HAProxy: server a rabbit1:5672 weight 100 check agent-check\n"
                           "      agent-addr 127.0.0.1 agent-port 15694 agent-send \"rabbit1:5672\\n\""},
                          {"rmqha monitor serve --listen 0.0.0.0:15693 --tls-cert cert.pem \\\n"
                           "    --tls-key key.pem --bearer-token-file token",
                           "for a Prometheus on another machine"}});
    command.set_action({needs::k_service | Need::deadline, Effect::writes_files, Scope::cluster}, serve_cluster,
                       options);
}

} // namespace rmqha::cmd
