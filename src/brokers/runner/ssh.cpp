#include "runner/ssh.hpp"

#include "base/advice.hpp"
#include "base/last_line.hpp"
#include "base/shell.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;
using config::RunnerSettings;

namespace {

constexpr std::string_view k_mark = "\nrmqha: ended with "; // a line of its own, the status behind it

std::string host_of(std::string const& node)
{
    return node.substr(node.find('@') + 1); // all of it when there is none
}

std::string short_name(std::string const& host)
{
    bool const address = host.find_first_not_of("0123456789.") == std::string::npos;
    return address ? host : host.substr(0, host.find('.'));
}

/// Names without a domain may be of a host in any.
bool same_host(std::string const& one, std::string const& other)
{
    auto const first = short_name(one);
    auto const second = short_name(other);
    return one == other || (first == second && (first == one || second == other));
}

bool is_loopback(std::string const& host)
{
    return host == "localhost" || host.starts_with("127.") || host == "::1";
}

config::Node const* find_node(std::string const& node, std::vector<config::Node> const& nodes)
{
    auto const by = [&](auto const& matches) {
        auto const found = std::ranges::find_if(nodes, matches);
        return found == nodes.end() ? nullptr : &*found;
    };
    if (auto const* const named = by([&](auto const& one) { return one.name == node || config::label(one) == node; })) {
        return named;
    }
    auto const host = host_of(node);
    return by([&](auto const& one) { return one.name.empty() && same_host(one.host, host); });
}

struct Failure {
    std::string_view said;
    ExitCode code;
    std::string_view hint; ///< {} is the destination
};
constexpr std::array k_failures{
    Failure{"REMOTE HOST IDENTIFICATION HAS CHANGED", ExitCode::denied,
            "It is another host, or has a new key. For what to do, run: ssh {}"},
    Failure{"Host key verification failed", ExitCode::denied, "Check its key and accept it once: ssh {}"},
    Failure{"Too many authentication failures", ExitCode::denied,
            "Set the right key with IdentityFile and IdentitiesOnly in ssh's configuration; then \"ssh {}\" works."},
    Failure{"Permission denied", ExitCode::denied,
            "\"ssh {}\" must work without a question, by a key or an agent; another user: --runner-user."},
    Failure{"timed out", ExitCode::timeout, ""},
    Failure{"Could not resolve hostname", ExitCode::no_host, "Give the node's host: --node HOST,ssh=USER@HOST"},
};

} // namespace

std::optional<std::string> ssh_destination(std::string const& node, config::Settings const& settings,
                                           std::string const& here)
{
    auto const* const known = find_node(node, settings.nodes);
    bool const forwarded = known != nullptr && is_loopback(known->host);
    auto const host = known == nullptr || forwarded ? host_of(node) : known->host;
    bool const is_here = is_loopback(host) || same_host(host, here);
    switch (settings.runner.kind) {
    case RunnerSettings::Kind::local:
        if (!is_here && !forwarded) {
            throw Error(ExitCode::usage, fmt::format("{}: is not on this host, {}", node, here),
                        "Run this on the node's own host, or leave out --runner-kind (runner.kind) to use ssh.");
        }
        return std::nullopt;
    case RunnerSettings::Kind::automatic:
        if (is_here && (known == nullptr || known->ssh.empty())) {
            return std::nullopt;
        }
        break;
    case RunnerSettings::Kind::ssh:
        break;
    }
    auto const& destination = known == nullptr || known->ssh.empty() ? host : known->ssh;
    if (destination.starts_with('-')) { // ssh would take it for an option, and a broker may have named it
        throw Error(ExitCode::data, fmt::format("{}: \"{}\" is not a host name", node, destination),
                    "Give the node's host: --node HOST,ssh=USER@HOST");
    }
    return destination;
}

std::string node_name(config::Node const& node, std::string const& here)
{
    return !node.name.empty() ? node.name : "rabbit@" + short_name(is_loopback(node.host) ? here : node.host);
}

std::vector<std::string> ssh_words(RunnerSettings const& settings, std::string const& destination,
                                   std::string const& line)
{
    std::vector<std::string> words{"ssh"};
    if (!settings.ssh_config.empty()) {
        words.insert(words.end(), {"-F", settings.ssh_config});
    }
    if (!settings.user.empty() && destination.find('@') == std::string::npos) {
        words.insert(words.end(), {"-l", settings.user});
    }
    // ssh takes ports and brackets in a URI only. An address of IPv6 without brackets has several colons.
    bool const as_uri = destination.find(']') != std::string::npos || std::ranges::count(destination, ':') == 1;
    words.push_back(as_uri ? "ssh://" + destination : destination);
    words.push_back(line);
    return words;
}

std::vector<std::string> ssh_login(RunnerSettings const& settings, std::string const& destination)
{
    auto words = ssh_words(settings, destination, {});
    words.pop_back();
    // With LogLevel=ERROR, no banner is among a tool's errors.
    words.insert(words.begin() + 1,
                 {"-o", "BatchMode=yes", "-o", "ConnectTimeout=15", "-o", "ServerAliveInterval=5", "-o",
                  "ServerAliveCountMax=6", "-o", "ClearAllForwardings=yes", "-o", "LogLevel=ERROR"});
    return words;
}

std::vector<std::string> ssh_argv(std::vector<std::string> login, std::string const& socket, std::string const& line)
{
    if (!socket.empty()) { // if the master has gone, or the server allows no further session, ssh logs in by itself
        login.insert(login.begin() + 1, {"-S", socket, "-o", "ControlMaster=no"});
    }
    login.push_back(fmt::format("{}; printf '\\n{}%s\\n' $? >&2", line, k_mark.substr(1)));
    return login;
}

std::string joined_lines(std::vector<std::string> const& lines, std::string const& mark)
{
    std::string all;
    for (auto const& line : lines) {
        all += fmt::format("{0}{1}; echo {2}$?; echo {2} >&2", all.empty() ? "" : "; ", line, mark);
    }
    return all;
}

std::vector<base::Finished> split_by_marks(base::Finished const& all, std::string const& mark)
{
    // Returns the text before the next mark, and the rest of that line.
    auto const take = [&](std::string_view& text) {
        auto const at = std::min(text.find(mark), text.size());
        auto const rest = text.substr(std::min(at + mark.size(), text.size()));
        auto const end = std::min(rest.find('\n'), rest.size());
        auto parts = std::pair(std::string(text.substr(0, at)), rest.substr(0, end));
        text = rest.substr(std::min(end + 1, rest.size()));
        return parts;
    };
    std::vector<base::Finished> each;
    std::string_view output = all.output;
    std::string_view errors = all.errors;
    while (output.find(mark) != std::string_view::npos) {
        auto [text, status] = take(output);
        auto& one = each.emplace_back(base::Finished{.status = 1, .output = std::move(text), .errors = take(errors).first});
        std::from_chars(status.data(), status.data() + status.size(), one.status);
    }
    return each;
}

void settle_ssh(base::Finished& finished, std::string const& node, std::string const& destination)
{
    auto& errors = finished.errors;
    if (auto const mark = errors.rfind(k_mark); mark != std::string::npos) {
        auto const* const from = errors.data() + mark + k_mark.size();
        if (std::from_chars(from, errors.data() + errors.size(), finished.status).ec == std::errc()) {
            errors.resize(mark);
            while (errors.starts_with("mux_client_")) { // ssh has done without its master
                errors.erase(0, std::min(errors.find('\n'), errors.size() - 1) + 1);
            }
            return;
        }
    }
    throw ssh_failure(errors, node, destination);
}

Error ssh_failure(std::string const& errors, std::string const& node, std::string const& destination)
{
    auto const known =
        std::ranges::find_if(k_failures, [&](auto const& one) { return errors.find(one.said) != std::string::npos; });
    auto reason = base::last_line(errors);
    reason.erase(0, reason.starts_with("ssh: ") ? 5 : 0);
    if (known == k_failures.end()) {
        return Error(ExitCode::unavailable, fmt::format("{}: ssh {}: {}", node, destination,
                                                       reason.empty() ? "the connection was lost" : reason));
    }
    if (reason.find(known->said) == std::string::npos) {
        reason = known->said;
    }
    return Error(known->code, fmt::format("{}: ssh {}: {}", node, destination, reason),
                fmt::format(fmt::runtime(known->hint), base::shell_word(destination)));
}

} // namespace rmqha::runner
