#include "cmd/cli/command.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/connect/pool.hpp"

#include "base/encoding.hpp"
#include "base/units.hpp"
#include "management/request.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "session/connection.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace rmqha::cmd {

namespace {

using client::Attempt;
using nlohmann::ordered_json;
using output::Align;
using output::Style;

struct ConnectOptions {
    bool all = false;
    std::optional<std::uint64_t> count;
    std::string print;
    std::optional<std::uint64_t> pool;
    std::optional<base::milliseconds> hold;
};

constexpr auto k_connect_time = std::chrono::seconds(10);

ordered_json milliseconds(std::optional<base::Duration> duration)
{
    return duration ? ordered_json(std::chrono::duration<double, std::milli>(*duration).count())
                    : ordered_json(nullptr);
}

std::string step(std::optional<base::Duration> duration)
{
    return duration ? base::format_duration(*duration) : "-";
}

ordered_json to_json(Attempt const& attempt)
{
    ordered_json result = {
        {"node", config::label(attempt.node)}, {"name", attempt.node.name}, {"connected", attempt.server.has_value()}};
    result["timings"] = {{"dns_ms", milliseconds(attempt.timings.dns)},
                         {"tcp_ms", milliseconds(attempt.timings.tcp)},
                         {"tls_ms", milliseconds(attempt.timings.tls)},
                         {"login_ms", milliseconds(attempt.timings.login)}};
    result["score"] = attempt.score.score;
    result["deductions"] = ordered_json::array();
    for (auto const& deduction : attempt.score.deductions) {
        result["deductions"].push_back({{"reason", deduction.reason}, {"points", deduction.points}});
    }
    if (attempt.server) {
        auto const& server = *attempt.server;
        result["server"] = {
            {"product", server.product},
            {"version", server.version},
            {"cluster_name", server.cluster_name},
            {"address", server.address},
            {"encryption", server.encryption.empty() ? ordered_json(nullptr) : ordered_json(server.encryption)},
            {"certificate_days_left",
             server.certificate_days_left ? ordered_json(*server.certificate_days_left) : ordered_json(nullptr)},
            {"heartbeat_ms", server.heartbeat.count()},
            {"frame_max_bytes", server.frame_max}};
    }
    if (attempt.failure) {
        result["error"] = attempt.failure->what();
        result["exit_code"] = static_cast<int>(attempt.failure->code());
    }
    return result;
}

std::string score_text(client::NodeScore const& score)
{
    std::string text = std::to_string(score.score);
    for (auto const& deduction : score.deductions) {
        text += fmt::format(", {} (-{})", deduction.reason, deduction.points);
    }
    return text;
}

std::string describe(Attempt const& attempt, std::string const& why, bool verified)
{
    auto const& server = attempt.server.value();
    auto const line = [](std::string_view name, std::string const& value) {
        return value.empty() ? std::string() : fmt::format("{:<13}{}\n", name, value);
    };
    auto const& timings = attempt.timings;
    auto text = line("node", fmt::format("{}{}", config::label(attempt.node),
                                         attempt.node.name.empty() ? "" : " (" + attempt.node.name + ")"));
    text += line("why", why);
    text += line("address", server.address);
    text += line("server", server.product + " " + server.version);
    text += line("cluster", server.cluster_name);
    text += line("encryption", server.encryption);
    text += verified ? "" : line("", "server certificate not verified (--insecure)");
    text += line("certificate",
                 server.certificate_days_left ? fmt::format("{} days left", *server.certificate_days_left) : "");
    text += line("heartbeat", server.heartbeat.count() == 0 ? "off" : base::format_duration(server.heartbeat));
    text += line("DNS", step(timings.dns));
    text += line("TCP", step(timings.tcp));
    text += timings.tls ? line("TLS", step(timings.tls)) : "";
    text += line("login", step(timings.login));
    return text;
}

/// A URI for scripts that want the chosen node. Without the password: it would end up in logs and process lists.
std::string uri_of(config::Settings const& settings, Attempt const& attempt)
{
    auto const user = settings.login_given ? base::percent_encoded(settings.user) + "@" : "";
    return fmt::format("{}://{}{}/{}", settings.tls.enabled ? "amqps" : "amqp", user, config::label(attempt.node),
                       base::percent_encoded(settings.vhost));
}

void close(Attempt& attempt)
{
    if (attempt.channel) {
        attempt.channel->close(std::chrono::steady_clock::now() + std::chrono::seconds(1));
    }
}

base::ExitCode connect_once(Context& context, ConnectOptions const& options)
{
    auto const deadline = deadline_after_login(context, k_connect_time);
    std::string why;
    auto connector = make_connector(context, "connect", [&](client::ConnectionEvent const& event) {
        if (event.kind == client::ConnectionEvent::Kind::connected) {
            why = event.text;
        }
    });
    auto attempt = connector.connect(deadline);
    close(attempt);
    auto& console = context.console;
    if (options.print == "uri") {
        console.answer(uri_of(context.settings(), attempt) + "\n");
    } else if (options.print == "node") {
        console.answer(config::label(attempt.node) + "\n");
    } else if (!context.wants_table()) {
        auto result = to_json(attempt);
        result["why"] = why;
        result["schema_version"] = 1;
        answer_json(context, result);
    } else {
        console.answer(output::escaped_lines(describe(attempt, why, !context.settings().tls.insecure)));
    }
    return base::ExitCode::ok;
}

base::ExitCode probe_all(Context& context)
{
    auto const deadline = deadline_after_login(context, k_connect_time);
    auto connector = make_connector(context, "connect");
    auto attempts = connector.connect_all(deadline);
    auto const quarantine = connector.candidates();
    output::Table table({{.heading = "NODE"},
                         {.heading = "SCORE", .align = Align::right},
                         {.heading = "DNS", .align = Align::right},
                         {.heading = "TCP", .align = Align::right},
                         {.heading = "TLS", .align = Align::right},
                         {.heading = "LOGIN", .align = Align::right},
                         {.heading = "ANSWER", .wraps = true}});
    ordered_json nodes = ordered_json::array();
    std::size_t up = 0;
    for (std::size_t i = 0; i < attempts.size(); ++i) {
        auto& attempt = attempts[i];
        close(attempt);
        up += attempt.server ? 1U : 0U;
        auto const& t = attempt.timings;
        output::Cell answer = attempt.server
                                  ? output::Cell(attempt.server->product + " " + attempt.server->version, Style::good)
                                  : output::Cell(attempt.failure ? attempt.failure->what() : "no answer", Style::bad);
        if (attempt.server && !attempt.server->encryption.empty()) {
            answer.text += ", " + attempt.server->encryption;
        }
        if (!quarantine[i].available) {
            answer.text += " (quarantined)";
        }
        table.add({config::label(attempt.node), std::to_string(attempt.score.score), step(t.dns), step(t.tcp),
                   step(t.tls), step(t.login), answer});
        auto node = to_json(attempt);
        node["quarantined"] = !quarantine[i].available;
        nodes.push_back(node);
    }
    auto& console = context.console;
    if (context.wants_table()) {
        console.answer(table.render(console.layout()));
        for (auto const& attempt : attempts) {
            if (attempt.server && !attempt.score.deductions.empty()) {
                console.answer(
                    fmt::format("score of {}: {}\n", config::label(attempt.node), score_text(attempt.score)));
            }
        }
    } else {
        answer_json(context, output::document({{"nodes", nodes}, {"reachable", up}}));
    }
    if (up == attempts.size()) {
        return base::ExitCode::ok;
    }
    if (up > 0) {
        return base::ExitCode::partial;
    }
    throw client::error_of_failures(attempts);
}

base::ExitCode spread(Context& context, std::uint64_t count)
{
    auto connector = make_connector(context, "connect");
    auto const deadline = context.deadline(std::chrono::minutes(5));
    std::map<std::string, std::uint64_t> chosen;
    std::uint64_t connected = 0;
    std::optional<base::Error> failure;
    for (std::uint64_t i = 0; i < count; ++i) {
        context.console.progress(fmt::format("{} of {} connections", i, count));
        try {
            auto attempt = connector.connect(deadline);
            ++chosen[config::label(attempt.node)];
            ++connected;
            close(attempt);
        } catch (base::Error const& error) {
            failure = error;
            if (connected == 0 || context.clock.now() >= deadline) { // no node answers, or takes the login
                break;
            }
        }
    }
    context.console.clear_progress();
    if (connected == 0) {
        throw base::Error(*failure);
    }
    auto const& settings = context.settings();
    output::Table table({{.heading = "NODE"},
                         {.heading = "WEIGHT", .align = Align::right},
                         {.heading = "CONNECTIONS", .align = Align::right},
                         {.heading = "SHARE", .align = Align::right}});
    ordered_json nodes = ordered_json::array();
    for (auto const& node : settings.nodes) {
        auto const got = chosen[config::label(node)];
        auto const share = 100.0 * static_cast<double>(got) / static_cast<double>(connected);
        table.add(
            {config::label(node), std::to_string(node.weight), base::format_count(got), fmt::format("{:.1f}%", share)});
        nodes.push_back(
            {{"node", config::label(node)}, {"weight", node.weight}, {"connections", got}, {"share_percent", share}});
    }
    auto& console = context.console;
    answer(context, table.render(console.layout()),
           output::document({{"strategy", config::to_string(settings.strategy)},
                             {"count", connected},
                             {"failed", count - connected},
                             {"nodes", nodes}}));
    if (failure) {
        console.error(fmt::format("{} of {} connections failed; last failure: {}",
                                  base::format_count(count - connected), base::format_count(count), failure->what()),
                      failure->hint());
        return base::ExitCode::partial;
    }
    return base::ExitCode::ok;
}

base::ExitCode connect(Context& context, ConnectOptions const& options)
{
    if (options.all) {
        return probe_all(context);
    }
    if (options.pool) {
        return keep_pool(context, {.size = *options.pool, .hold = options.hold});
    }
    return options.count ? spread(context, *options.count) : connect_once(context, options);
}

} // namespace

void add_connect(Command root)
{
    auto const options = std::make_shared<ConnectOptions>();
    auto const sub =
        root.add_command("connect", "Connect to the cluster; show the chosen node, why, and how long each step took");
    auto const all = sub.add_flag("--all", options->all, "try all nodes at once and show each one's answer");
    auto const count = sub.add_number("--count", options->count, {.low = 1, .high = 100'000},
                                      "connect N times in a row and show how the strategy spreads the connections");
    auto const print = sub.add_choice("--print", options->print, {"uri", "node"},
                                      "print only the chosen node, for scripts (a URI carries no password)");
    auto const pool = sub.add_number("--pool", options->pool, {.low = 1, .high = 1000},
                                     "keep N connections open (1 to 1000), replace lost ones and report every event");
    sub.add_duration("--hold", options->hold, "how long to keep them open (default: until interrupted)").needs(pool);
    all.excludes(count).excludes(print).excludes(pool);
    count.excludes(print).excludes(pool);
    print.excludes(pool);
    sub.set_examples(
        {{"rmqha connect", "show which node the strategy chooses"},
         {"rmqha connect --all", "show each node's answer"},
         {"rmqha connect --strategy weighted_round_robin --count 160", "show how a strategy spreads connections"},
         {"rmqha connect --pool 30 --hold 10m", "watch connections during maintenance"},
         {"u=$(rmqha connect --print uri); amqp-get --url=\"${u/@/:$PASS@}\" -q jobs",
          "give another tool the address of a working node"}});
    sub.option("--format").unused_if(with({sub.option("--print")}), "--print chooses the output");
    sub.unused_if({"--strategy", "--connection-attempts", "--retry-delay"}, with({sub.option("--all")}),
                  "--all tries each node once");
    sub.set_action({needs::k_client, Effect::reads, Scope::vhost}, connect, options);
}

} // namespace rmqha::cmd
