#pragma once

#include "base/clock.hpp"
#include "base/connection_options.hpp"
#include "config/levels.hpp"
#include "config/node.hpp"
#include "config/option.hpp"
#include "config/queue_thresholds.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::config {

/// When a figure is worth a finding. Sources: health.md's defaults.
struct Thresholds {
    int cluster_health_min = 80;    ///< percent
    Levels queue_backlog_max{1000}; ///< messages, ready and unacknowledged
    Levels memory_usage_max{85};    ///< percent of the limit that the node reaches first
    Levels disk_usage_max{90};      ///< percent
    base::milliseconds mirror_sync_delay_max = std::chrono::seconds(300);
    base::milliseconds stuck_after = std::chrono::minutes(15); ///< half of the broker's consumer_timeout
    std::optional<base::milliseconds> message_age_max{};
    std::vector<QueueThresholds> queues{};
};

/// How rmqha gets at nodes' own hosts: their tools, their services, their files.
struct RunnerSettings {
    enum class Kind {
        automatic, ///< as the node's host asks for
        local,     ///< on this host
        ssh,
    };
    Kind kind = Kind::automatic;
    std::string user;       ///< for ssh; empty: as that is configured
    std::string ssh_config; ///< file; empty: the user's
    bool sudo = false;
    std::string service = "rabbitmq-server"; ///< systemd's unit
    std::string log_folder = "/var/log/rabbitmq";
    std::string home = "/var/lib/rabbitmq"; ///< holds .erlang.cookie and the databases
};

/// Where OAuth 2 tokens come from. At most one of the first three is set.
struct TokenSettings {
    std::string file; ///< "-" is standard input
    std::string command;
    std::string endpoint; ///< the settings' user and password are those of the client there
    std::string scope;
    std::string audience;
    std::string cacert;
};

/// Everything the connection-related options decide, after flag, environment, context file and default were merged.
struct Settings {
    std::vector<Node> nodes;
    bool nodes_given = false; ///< some source named them; else it is localhost
    std::string user = "guest";
    // At most one of the three is set: that of the strongest source, and never one given for another user.
    std::string password_file;    ///< "-" is standard input
    std::string password_command; ///< run by sh -c, its first output line is the password
    std::string uri_password;     ///< from a URI; never printed
    TokenSettings token;
    std::string vhost = "/";
    bool vhost_given = false; ///< by a flag, a variable or a URI; a context's vhost is only where to log in
    base::TlsOptions tls;
    Strategy strategy = Strategy::health_based;
    int connection_attempts = 3; ///< rounds over all nodes before giving up; 0: never give up
    base::milliseconds retry_delay = std::chrono::seconds(1);
    base::milliseconds heartbeat = std::chrono::seconds(30); ///< 0 switches heartbeats off
    base::milliseconds connection_timeout = std::chrono::seconds(3);
    base::milliseconds blocked_timeout = std::chrono::seconds(300);
    std::optional<base::milliseconds> deadline; ///< nothing: the command's own default
    std::string context;                        ///< name of the context in force; empty when none
    Thresholds thresholds;
    std::vector<std::string> silences{}; ///< see health::parse_silences()
    std::string baseline{};              ///< a path; empty: none
    bool read_only = false;
    std::vector<std::string> only_vhosts{}; ///< nothing outside them is changed; empty: all
    bool login_given = false; ///< some source named a user or a password: no SASL EXTERNAL by mere certificate
    RunnerSettings runner;
    std::vector<std::string> notes; ///< what was taken another way than written
};

/// What a source is, from strongest to weakest.
enum class SourceKind { flag, environment, file };

/// What one source says. Errors name the place: "--vhost", "RMQHA_VHOST", "/etc/rmqha/config.toml:7: vhost".
struct Source {
    SourceKind kind = SourceKind::flag;
    Values values;
    std::string origin;               ///< file: its path; environment: the variable, when it is not RMQHA_<NAME>
    std::map<std::string, int> lines; ///< file: the line of each value
    std::vector<QueueThresholds> queues{}; ///< file: those of its context
};

/// How messages call this source's value: "--retry-delay", "RMQHA_RETRY_DELAY", "config.toml:7: retry_delay".
std::string place(Source const& source, std::string const& name);

/// Merges the sources, the first having the last word, over the defaults; reads every value and fills in default ports.
/// A URI counts in its source as if its parts had been given there one by one, unless they were; nodes of several
/// sources are not mixed, and a URI whose nodes are overruled says nothing at all. A password is only used with the
/// user it was given with. The nodes share one tunnel, which is not open yet. Pure. Throws Error: usage for flags and environment, config for files, quoting value, place
/// and what is allowed.
Settings resolve(std::vector<Source> const& sources);

/// What messages and metrics call the cluster: the context, else its first node's address.
std::string cluster_label(Settings const& settings);

} // namespace rmqha::config
