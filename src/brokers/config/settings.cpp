#include "config/settings.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "config/home_path.hpp"
#include "config/merged.hpp"
#include "config/node_login.hpp"
#include "tunnel/via.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

namespace rmqha::config {

using base::Error;
using base::ExitCode;
using base::milliseconds;

namespace {

constexpr milliseconds k_shortest{1};
constexpr milliseconds k_longest = std::chrono::hours(24 * 1000);      // as far as base::parse_duration goes
constexpr milliseconds k_most_heartbeat = std::chrono::seconds(65535); // two octets on the wire, AMQP 0-9-1
constexpr std::size_t k_most_short_string = 255;                       // a vhost's name travels as one, AMQP 0-9-1

/// Reads typed values over the defaults already in place.
class Reader {
public:
    explicit Reader(Merged const& merged) : m_merged(merged) {}

    void text(std::string const& name, std::string& into) const
    {
        if (auto const* const value = m_merged.find(name)) {
            if (value->text().empty()) {
                value->refuse("must not be empty");
            }
            auto const* const option = find_option(name);
            into = option != nullptr && option->metavar == "FILE" ? with_home(value->text()) : value->text();
        }
    }

    template <typename Number>
    void number(std::string const& name, Number& into, std::int64_t low, std::int64_t high) const
    {
        if (auto const* const value = m_merged.find(name)) {
            auto const read = base::parse_integer(value->text(), low, high);
            if (!read) {
                value->refuse(fmt::format("\"{}\" must be a number from {} to {}", value->text(), low, high));
            }
            into = static_cast<Number>(*read);
        }
    }

    void levels(std::string const& name, Levels& into, LevelRange range) const
    {
        if (auto const* const value = m_merged.find(name)) {
            auto const read = parse_levels(value->text(), range);
            if (!read) {
                value->refuse(fmt::format("\"{}\" is not {}", value->text(), levels_wanted(range)));
            }
            into = *read;
        }
    }

    template <typename Into>
    void duration(std::string const& name, Into& into, milliseconds low, milliseconds high) const
    {
        if (auto const* const value = m_merged.find(name)) {
            auto const read = base::parse_duration(value->text());
            if (!read) {
                value->refuse(fmt::format("\"{}\" is not a duration", value->text()),
                              "Give a number with its unit, such as 250ms, 3s, 5m, 2h or 1d.");
            }
            if (*read < low || *read > high) {
                value->refuse(fmt::format("\"{}\" must be between {} and {}", value->text(),
                                          low.count() % 1000 == 0 ? fmt::format("{}s", low.count() / 1000)
                                                                  : fmt::format("{}ms", low.count()),
                                          fmt::format("{}s", high.count() / 1000)));
            }
            into = *read;
        }
    }

private:
    Merged const& m_merged;
};

/// RMQHA_NODE="a b:5673,weight=2": a variable holds several nodes apart by blanks, commas being taken.
std::vector<std::string> node_texts(Value const& value)
{
    if (value.kind != SourceKind::environment) {
        return value.texts;
    }
    std::vector<std::string> words;
    for (auto const& text : value.texts) {
        if (may_hold_login(text)) { // a password may hold blanks: refused as a whole, and not quoted
            return {text};
        }
        std::istringstream stream(text);
        for (std::string word; stream >> word;) {
            words.push_back(word);
        }
    }
    return words;
}

std::vector<Node> nodes_of(Value const* value, bool tls)
{
    std::vector<Node> nodes;
    if (value == nullptr) {
        nodes.push_back({.host = "localhost", .port = 0, .name = {}});
    } else {
        auto const texts = node_texts(*value);
        if (texts.empty()) {
            value->refuse("no node given");
        }
        for (auto const& text : texts) {
            try {
                nodes.push_back(parse_node(text));
            } catch (Error const& error) {
                value->refuse(error.what(), error.hint());
            }
        }
    }
    for (auto node = nodes.begin(); node != nodes.end(); ++node) {
        auto const or_default = [](std::uint16_t& port, std::uint16_t normal) { port = port == 0 ? normal : port; };
        or_default(node->port, tls ? 5671 : 5672);
        or_default(node->management_port, node->management.tls.value_or(tls) ? 15671 : 15672);
        or_default(node->prometheus_port, node->prometheus.tls.value_or(tls) ? 15691 : 15692);
        auto const same = [&](Node const& other) { return other.host == node->host && other.port == node->port; };
        if (std::any_of(nodes.begin(), node, same)) {
            value->refuse(fmt::format("node {} is given twice", label(*node)), "Give each node once.");
        }
    }
    return nodes;
}

void read_tls(Merged const& merged, Reader const& read, base::TlsOptions& tls)
{
    tls.enabled = merged.tls();
    read.text("cacert", tls.cacert);
    read.text("cert", tls.cert);
    read.text("key", tls.key);
    read.text("server_name", tls.server_name);
    if (auto const* const insecure = merged.find("insecure")) {
        tls.insecure = insecure->toggle();
    }
    if (!tls.key.empty() && tls.cert.empty()) {
        merged.find("key")->refuse("no certificate for this key", "Give the certificate with --cert.");
    }
}

void read_thresholds(Reader const& read, Thresholds& thresholds)
{
    read.number("thresholds.cluster_health_min", thresholds.cluster_health_min, 0, 100);
    read.levels("thresholds.queue_backlog_max", thresholds.queue_backlog_max, k_count_levels);
    read.levels("thresholds.memory_usage_max", thresholds.memory_usage_max, k_percent_levels);
    read.levels("thresholds.disk_usage_max", thresholds.disk_usage_max, k_percent_levels);
    read.duration("thresholds.mirror_sync_delay_max", thresholds.mirror_sync_delay_max, milliseconds(0), k_longest);
    read.duration("thresholds.stuck_after", thresholds.stuck_after, k_least_stuck_after, k_longest);
    read.duration("thresholds.message_age_max", thresholds.message_age_max, k_shortest, k_longest);
}

void read_runner(Merged const& merged, Reader const& read, RunnerSettings& runner)
{
    if (auto const* const kind = merged.find("runner.kind")) {
        static std::vector<std::string> const kinds{"local", "ssh", "docker", "kubectl"};
        if (std::ranges::find(kinds, kind->text()) == kinds.end()) {
            kind->refuse(
                fmt::format("\"{}\" must be local, ssh, docker or kubectl", kind->text()),
                fmt::format(
                    "Use local if rmqha runs on the node's host; otherwise name the tool that reaches that host.{}",
                    base::did_you_mean(kind->text(), kinds)));
        }
        // docker and kubectl are run on this host.
        runner.kind = kind->text() == "ssh" ? RunnerSettings::Kind::ssh : RunnerSettings::Kind::local;
    }
    if (auto const* const sudo = merged.find("runner.sudo")) {
        runner.sudo = sudo->toggle();
    }
    read.text("runner.user", runner.user);
    read.text("runner.ssh_config", runner.ssh_config);
    read.text("runner.service", runner.service);
    read.text("runner.log_folder", runner.log_folder);
    read.text("runner.home", runner.home);
}

/// The client's secret is sent there.
void check_token_endpoint(Value const& endpoint)
{
    auto const& url = endpoint.text();
    auto const begin = std::min(url.find("://"), url.size()) + 3;
    auto const authority = begin < url.size() ? url.substr(begin, url.find_first_of("/?#", begin) - begin) : "";
    auto const host = authority.substr(0, authority.ends_with(']') ? authority.size() : authority.rfind(':'));
    if (authority.find('@') != std::string::npos) {
        endpoint.refuse("must not contain a login", "Give the client's ID with --user, and its secret as the password.");
    }
    bool const is_here = host == "localhost" || host == "127.0.0.1" || host == "[::1]";
    if (host.empty() || !(url.starts_with("https://") || (url.starts_with("http://") && is_here))) {
        endpoint.refuse("must be an https:// URL", "The client's secret is sent to it; http:// is only for localhost.");
    }
}

void read_login(Merged const& merged, Reader const& read, Settings& settings)
{
    read.text("user", settings.user);
    std::string way;
    auto const* const password = merged.password(way);
    if (password != nullptr) {
        if (password->text().empty() && way != "uri_password") { // a URI may well say that it is empty
            password->refuse("must not be empty");
        }
        std::map<std::string, std::string*> const targets{{"password_file", &settings.password_file},
                                                          {"password_command", &settings.password_command},
                                                          {"uri_password", &settings.uri_password},
                                                          {"token_file", &settings.token.file},
                                                          {"token_command", &settings.token.command}};
        *targets.at(way) = way.ends_with("_file") ? with_home(password->text()) : password->text();
    }
    if (auto const* const endpoint = merged.token_endpoint()) {
        check_token_endpoint(*endpoint);
        settings.token.endpoint = endpoint->text();
    }
    read.text("token_scope", settings.token.scope);
    read.text("token_audience", settings.token.audience);
    read.text("token_cacert", settings.token.cacert);
    settings.login_given = password != nullptr || merged.find("user") != nullptr;
}

void read_via(Merged const& merged, Reader const& read, Settings& settings)
{
    auto const* const value = merged.find("via");
    if (value == nullptr || value->text() == "none") {
        return;
    }
    tunnel::Via via;
    try {
        via = tunnel::parse_via(value->text());
    } catch (Error const& error) {
        value->refuse(error.what(), error.hint());
    }
    via.ssh_config = settings.runner.ssh_config;
    read.text("runner.context", via.kube_context);
    read.text("runner.namespace", via.kube_namespace);
    auto const shared = tunnel::make_tunnel(via);
    for (auto& node : settings.nodes) {
        node.tunnel = shared;
    }
}

} // namespace

Settings resolve(std::vector<Source> const& sources)
{
    Merged const merged(sources);
    Reader const read(merged);
    Settings settings;
    settings.notes = merged.notes();
    read_tls(merged, read, settings.tls);
    settings.nodes = nodes_of(merged.find("node"), settings.tls.enabled);
    settings.nodes_given = merged.find("node") != nullptr;
    read_login(merged, read, settings);
    read.text("vhost", settings.vhost);
    settings.vhost_given = merged.find("vhost") != nullptr && merged.find("vhost")->kind != SourceKind::file;
    if (settings.vhost.size() > k_most_short_string) {
        merged.find("vhost")->refuse(fmt::format("longer than {} bytes", k_most_short_string));
    }
    if (auto const* const strategy = merged.find("strategy")) {
        try {
            settings.strategy = parse_strategy(strategy->text());
        } catch (Error const& error) {
            strategy->refuse(error.what(), error.hint());
        }
    }
    read.number("connection_attempts", settings.connection_attempts, 0, 1'000'000);
    read.duration("retry_delay", settings.retry_delay, k_shortest, std::chrono::hours(1));
    read.duration("heartbeat", settings.heartbeat, milliseconds(0), k_most_heartbeat);
    read.duration("connection_timeout", settings.connection_timeout, k_shortest, std::chrono::hours(1));
    read.duration("blocked_timeout", settings.blocked_timeout, k_shortest, k_longest);
    read.duration("deadline", settings.deadline, k_shortest, k_longest);
    read_thresholds(read, settings.thresholds);
    if (auto const* const silences = merged.find("silence")) {
        settings.silences = silences->texts;
    }
    if (auto const* const baseline = merged.find("baseline")) {
        settings.baseline = with_home(baseline->text());
    }
    if (auto const* const only = merged.find("only_vhost")) {
        settings.only_vhosts = only->texts;
        if (!only->texts.empty() && merged.find("vhost") == nullptr) {
            settings.vhost = only->texts.front();
        }
    }
    for (auto const& source : sources) {
        if (auto const said = source.values.find("read_only"); said != source.values.end()) { // no variable lifts it
            settings.read_only |= Value{said->second, place(source, said->first), source.kind}.toggle();
        }
        settings.thresholds.queues.insert(settings.thresholds.queues.end(), source.queues.begin(), source.queues.end());
    }
    read_runner(merged, read, settings.runner);
    read_via(merged, read, settings);
    return settings;
}

std::string cluster_label(config::Settings const& settings)
{
    return settings.context.empty() ? full_address(settings.nodes.front()) : settings.context;
}

} // namespace rmqha::config
