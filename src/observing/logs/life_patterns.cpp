#include "logs/pattern.hpp"
#include "logs/words.hpp"

#include <fmt/format.h>

#include <array>
#include <cctype>

namespace rmqha::logs {
namespace {

/// " node           : rabbit@a", in the banner.
bool take_own_name(Message const& message, Event& event)
{
    auto names = node_names(message.line, 1);
    event.subject = names.empty() ? "" : std::move(names.front());
    return !event.subject.empty();
}

bool take_version(Message const& message, Event& event)
{
    event.detail = between(message.line, "Starting RabbitMQ ", " ");
    return !event.detail.empty() && std::isdigit(static_cast<unsigned char>(event.detail.front())) != 0;
}

bool take_signal(Message const& /*message*/, Event& event)
{
    event.detail = " (SIGTERM)";
    return true;
}

/// What a node writes to its output, such as that of a container, before it opens its log.
bool take_early(Message const& /*message*/, Event& event)
{
    event.detail = "early";
    return true;
}

/// The first line of some releases of 3.8; in others it follows the line that tells of the boot.
bool take_lager(Message const& message, Event& event)
{
    event.subject = "lager";
    return take_early(message, event);
}

/// "permission denied (eacces): /PATH" if a file is at fault, else the innermost "{error,...}"; empty if there is none.
std::string innermost_reason(std::string const& term)
{
    constexpr std::array<std::pair<std::string_view, std::string_view>, 6> k_file_errors{{{"eacces", "permission denied"},
        {"eperm", "operation not permitted"}, {"erofs", "read-only file system"}, {"enoent", "no such file or directory"},
        {"enotdir", "not a directory"}, {"eio", "input/output error"}}};
    for (auto const& [code, words] : k_file_errors) {
        auto const at = term.find(std::string(code) + "}");
        if (at != std::string::npos && at > 0 && std::isalnum(static_cast<unsigned char>(term[at - 1])) == 0) {
            auto const before = term.rfind("\"/", at);
            auto const path = quoted_path(std::string_view(term).substr(before == std::string::npos ? at : before));
            return fmt::format("{} ({}){}{}", words, code, path.empty() ? "" : ": ", path);
        }
    }
    auto const at = term.rfind("{error,", term.find("{file,")); // a stack trace follows
    return at == std::string::npos ? "" : first_words(term.substr(at, term.find('}', at) + 1 - at));
}

/// The beginning of an error, and its innermost reason and the first plugin that it names if those come later.
std::string boot_error(std::string_view text)
{
    constexpr std::size_t k_longest_term = 4096;
    auto error = first_words(text);
    if (auto const reason = innermost_reason(first_words(text, k_longest_term)); !reason.empty() && !reason.starts_with('{')) {
        error = reason;
    } else if (error.find(reason) == std::string::npos) {
        error += " " + reason;
    }
    for (auto at = text.find("rabbitmq_"); at != std::string_view::npos; at = text.find("rabbitmq_", at + 1)) {
        auto const name = text.substr(at, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_", at) - at);
        bool const is_part = at > 0 && (text[at - 1] == '/' || text[at - 1] == '_');
        if (!is_part && name != "rabbitmq_prelaunch" && name != "rabbitmq_server") {
            return error.find(name) == std::string::npos ? error + " (plugin " + std::string(name) + ")" : error;
        }
    }
    return error;
}

/// "    rabbitmq_delayed_message_exchange:", and further indented, "Plugin doesn't support current server version. ..."
bool take_skipped_plugins(Message const& message, Event& event)
{
    std::vector<std::string> plugins;
    for (auto end = message.from.find(':'); end != std::string_view::npos; end = message.from.find(':', end + 1)) {
        auto const begin = message.from.find_last_of(" \n", end) + 1;
        if (auto const word = message.from.substr(begin, end - begin); word.find('_') != std::string_view::npos) {
            plugins.emplace_back(word);
            event.detail = event.detail.empty() ? first_words(message.from.substr(end + 1)) : event.detail;
        }
    }
    event.subject = joined(plugins);
    return !event.subject.empty();
}

/// What follows "BOOT FAILED" and a line of "===".
bool take_reason(Message const& message, Event& event)
{
    event.detail = boot_error(message.rest.empty() ? between(message.line, "===, ", "\n") : message.rest);
    return true;
}

/// "Feature flags: `stream_queue`: required feature flag not enabled! It must be enabled before upgrading RabbitMQ."
bool take_flag(Message const& message, Event& event)
{
    event.subject = between(message.line, "`", "`");
    return !event.subject.empty();
}

/// Of systemd: "rabbitmq-server.service: Main process exited, code=killed, status=9/KILL". SIGTERM asks to stop.
bool take_signal_of_death(Message const& message, Event& event)
{
    event.detail = "signal " + std::string(between(message.line, "status=", "\n"));
    return message.line.find("TERM") == std::string_view::npos;
}

/// Of systemd and the kernel.
bool take_shortage(Message const& /*message*/, Event& event)
{
    event.detail = "the host ran out of memory";
    return true;
}

bool take_startup_error(Message const& message, Event& event)
{
    event.detail = boot_error(std::string(between(message.line, "startup:", "\n")) + '\n' + std::string(message.rest));
    return true;
}

/// "Application rabbit exited with reason: {{badmatch,...},{rabbit,start,[normal,[]]}}": the last word of a boot, also
/// of those that failed without saying BOOT FAILED.
bool take_exit(Message const& message, Event& event)
{
    event.detail = boot_error(between(message.line, "reason: ", "\n"));
    return true;
}

/// The nodes that are waited for.
bool take_peers(Message const& message, Event& event)
{
    auto const names = node_names(message.from);
    event.detail = names.empty() ? "" : ": " + joined(names);
    return true;
}

/// "Waiting for Khepri leader for 30000 ms, 8 retries left": the first, of 9 left, is part of every start.
bool take_retry(Message const& message, Event& event)
{
    event.detail = " (Khepri has no leader)";
    return message.line.find(", 9 retries left") == std::string_view::npos;
}

bool take_store_timeout(Message const& /*message*/, Event& event)
{
    event.detail = " (Khepri has no leader)";
    return true;
}

/// "Node 'A' thinks it's clustered with node 'B', but 'B' disagrees", also within a term. The lines of a printed term
/// are not broken within a string.
bool take_disagreement(Message const& message, Event& event)
{
    auto const names = node_names(between(message.line, "clustered with node", ", but"), 1);
    event.subject = names.empty() ? "another node" : names.front();
    return true;
}

/// The port of "{acceptor,{0,0,0,0,0,0,0,0},5672}" or of "{port,5672}". The first report of a failure has it, those
/// that follow need not.
bool take_port(Message const& message, Event& event)
{
    auto port = between(between(message.line, "{acceptor,{", "\n"), "},", "}");
    if (port.empty()) {
        port = between(message.line, "{port,", "}");
    }
    event.subject = port.substr(0, port.find_first_not_of("0123456789"));
    return !event.subject.empty();
}

/// Why a file could not be used, and which, as far as the term tells that.
bool take_corrupt(Message const& message, Event& event)
{
    auto const& text = message.from;
    for (auto const* const reason : {"not_a_dets_file", "unknown_wal_file_format", "wal_checksum_validation_failure",
                                     "schema_integrity_check_failed", "cannot_read_file"}) {
        if (event.detail.empty() && message.line.find(reason) != std::string_view::npos) {
            event.detail = reason;
        }
    }
    if (auto const path = quoted_path(text); !path.empty()) {
        event.detail += " (" + std::string(path) + ")";
    }
    for (std::string const reason : {"eacces", "eperm", "emfile", "eio"}) { // the file may well be whole
        if (text.find("," + reason + "}") != std::string_view::npos) {
            event.kind = Kind::boot_failed;
            event.detail += ", " + reason;
            break;
        }
    }
    return true;
}

/// "could not bind to distribution port 25672, it is in use by another node: rabbit@host"
bool take_distribution_port(Message const& message, Event& event)
{
    auto const port = between(message.line, "distribution port ", " ");
    event.subject = port.substr(0, port.find_first_not_of("0123456789"));
    return !event.subject.empty();
}

/// "ERROR: node with name "rabbit" is already running on host "a"
bool take_taken_name(Message const& message, Event& event)
{
    event.subject = between(message.line, "\"", "\"");
    return !event.subject.empty();
}

/// "ERROR: epmd error for host a: nxdomain (non-existing domain)"
bool take_host(Message const& message, Event& event)
{
    event.subject = between(message.line, "error for host ", ":");
    event.detail = first_words(between(message.line, event.subject + ":", "\n"));
    return !event.subject.empty();
}

/// "Queue q in vhost / dropped 3/1/0 persistent messages and 2 transient messages after unclean shutdown"
bool take_dropped(Message const& message, Event& event)
{
    auto const counts = between(message.line, " dropped ", " after unclean shutdown");
    auto const persistent = counts.substr(0, counts.find(' '));
    event.subject = "queue " + std::string(between(message.line, "Queue ", " dropped "));
    event.detail = counts;
    // Transient messages are not meant to outlast a restart.
    return persistent.find_first_of("123456789") != std::string_view::npos;
}

/// "Cookie file /var/lib/rabbitmq/.erlang.cookie must be accessible by owner only"
bool take_cookie_file(Message const& message, Event& event)
{
    event.subject = between(message.line, "Cookie file ", " must be");
    return true;
}

/// "  - Conf file attempted to set unknown variable: KEY", "  - Error transforming datatype for: KEY",
/// "  - KEY invalid, file does not exist"
bool take_setting(Message const& message, Event& event)
{
    auto const until_key = message.line.substr(0, message.line.find(" invalid, "));
    event.subject = until_key.substr(until_key.rfind(' ') + 1);
    // RabbitMQ 4.3 reports these by their new names, also when the file has the old ones.
    event.subject += event.subject == "max_channels_per_connection" ? " (or channel_max)"
                     : event.subject == "max_connections"           ? " (or connection_max)"
                                                                    : "";
    return true;
}

constexpr std::array k_life_patterns{
    Pattern{" node           : ", "@", Kind::identity, take_own_name},
    Pattern{"node           : ", "@", Kind::identity, take_own_name}, // where lines are joined
    Pattern{"Application syslog exited with reason: stopped", "", Kind::boot, take_early},
    Pattern{"Logging: switching to configured handler", "", Kind::boot, take_early},
    Pattern{"Overriding Erlang cookie using the value", "", Kind::boot, take_early},
    Pattern{"Using RABBITMQ_ADVANCED_CONFIG_FILE: ", "", Kind::boot, take_early},
    Pattern{"Using the old format config file: ", "", Kind::boot, take_early},
    Pattern{"Logging: configured log handlers are now ACTIVE", "", Kind::boot},
    Pattern{"Lager installed handler error_logger_lager_h into error_logger", "", Kind::boot}, // 3.8
    Pattern{"Log file opened with Lager", "", Kind::boot, take_lager},
    Pattern{"ra: starting system coordination", "", Kind::raft_start},
    Pattern{" Starting RabbitMQ ", "", Kind::start, take_version},
    Pattern{"Starting RabbitMQ ", "", Kind::start, take_version},
    Pattern{"Server startup complete", "", Kind::ready},
    Pattern{"RabbitMQ is asked to stop", "", Kind::stop_asked},
    Pattern{"SIGTERM received - shutting down", "", Kind::stop_asked, take_signal},
    Pattern{"Successfully stopped RabbitMQ", "", Kind::stopped},
    Pattern{"rabbitmq-server.service: Main process exited, ", "code=killed", Kind::killed, take_signal_of_death},
    Pattern{"rabbitmq-server.service: Main process exited, ", "code=dumped", Kind::killed, take_signal_of_death},
    Pattern{"rabbitmq-server.service: A process of this unit has been killed by the OOM", "", Kind::killed,
            take_shortage},
    Pattern{"Out of memory: Kill", "(beam.smp)", Kind::killed, take_shortage},
    Pattern{"Feature flags: `", "required feature flag not enabled", Kind::flag_missing, take_flag},
    Pattern{"Failed to enable some plugins:", "", Kind::plugin_skipped, take_skipped_plugins},
    Pattern{"Node database directory at ", " is empty", Kind::database_new},
    Pattern{"DB: virgin node", "", Kind::database_new}, // from 3.13 on
    Pattern{"Will not seed default virtual host and user", "", Kind::no_default_user},
    Pattern{"  - ", " invalid, ", Kind::setting_refused, take_setting},
    Pattern{"BOOT FAILED", "", Kind::boot_failed, take_reason},
    Pattern{"Error during startup:", "", Kind::boot_failed, take_startup_error},
    Pattern{"Exception during startup:", "", Kind::boot_failed, take_startup_error},
    Pattern{"Application rabbit exited with reason: {", "{rabbit,start,", Kind::boot_failed, take_exit},
    Pattern{"Error while waiting for Mnesia tables", "", Kind::peers_awaited, take_peers},
    Pattern{"Waiting for Khepri leader for ", "retries left", Kind::peers_awaited, take_retry},
    Pattern{"Timeout contacting cluster nodes", "", Kind::peers_timeout, take_peers},
    Pattern{"ERROR: could not bind to distribution port ", "", Kind::port_taken, take_distribution_port},
    Pattern{"ERROR: node with name ", "already running", Kind::name_taken, take_taken_name},
    Pattern{"ERROR: epmd error for host ", "", Kind::name_unknown, take_host},
    Pattern{"Queue ", " after unclean shutdown", Kind::messages_dropped, take_dropped},
    Pattern{"", "thinks it's clustered with node", Kind::cluster_disagrees, take_disagreement},
    Pattern{"", "timeout_waiting_for_leader", Kind::peers_timeout, take_store_timeout},
    Pattern{"", "must be accessible by owner only", Kind::cookie_exposed, take_cookie_file},
    Pattern{"", "attempted to set unknown variable: ", Kind::setting_refused, take_setting},
    Pattern{"", "Error transforming datatype for: ", Kind::setting_refused, take_setting},
    Pattern{"", "eaddrinuse", Kind::port_taken, take_port},
    Pattern{"", "not_a_dets_file", Kind::database_corrupt, take_corrupt},
    Pattern{"", "unknown_wal_file_format", Kind::database_corrupt, take_corrupt},
    Pattern{"", "wal_checksum_validation_failure", Kind::database_corrupt, take_corrupt},
    Pattern{"", "schema_integrity_check_failed", Kind::database_corrupt, take_corrupt},
    Pattern{"", "{cannot_read_file", Kind::database_corrupt, take_corrupt},
};

} // namespace

std::span<Pattern const> life_patterns()
{
    return k_life_patterns;
}

} // namespace rmqha::logs
