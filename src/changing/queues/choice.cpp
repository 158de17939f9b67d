#include "queues/choice.hpp"

#include "base/error.hpp"
#include "base/not_found.hpp"
#include "base/shell.hpp"
#include "base/spelling.hpp"
#include "management/problem.hpp"
#include "management/request.hpp"
#include "management/site_objects.hpp"
#include "session/management.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::queues {

void check_queue_choice(Choice const& choice)
{
    if (choice.names.empty() && choice.pattern.empty() && !choice.all) {
        throw base::Error(
            base::ExitCode::usage, "no queue given",
            base::advice("Name a queue, or give --pattern. See `{}`.", base::command("rmqha queue list")));
    }
    policy::Pattern const readable(choice.pattern);
}

void require_anchored(std::string const& pattern)
{
    constexpr auto* k_all = "For all queues, write --pattern '^.*'.";
    if (pattern == "^" || pattern == "$") {
        throw base::Error(base::ExitCode::usage, fmt::format("--pattern '{}' matches every name", pattern),
                          fmt::format("If it comes from a variable, check that the variable is set. {}", k_all));
    }
    bool is_anchored = pattern.empty(); // the alternative so far
    int depth = 0;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
        char const letter = pattern[at];
        if (letter == '|' && depth == 0 && !std::exchange(is_anchored, false)) {
            break;
        }
        if (letter == '\\') {
            ++at;
        } else if (letter == '[') {
            at = std::min(pattern.find(']', at + 2), pattern.size());
        }
        depth += letter == '(' ? 1 : letter == ')' ? -1 : 0;
        is_anchored = is_anchored || letter == '^' || letter == '$';
    }
    if (is_anchored) {
        return;
    }
    if (pattern.contains('|')) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("--pattern {}: an alternative without ^ or $ matches anywhere in a name",
                                      base::shell_word(pattern)),
                          "Anchor each of them, as in '^a|^b'.");
    }
    auto const core =
        pattern.substr(0, pattern.ends_with(".*") ? pattern.size() - 2 : pattern.find_last_not_of('*') + 1);
    throw base::Error(
        base::ExitCode::usage,
        fmt::format("--pattern {}: without ^ or $, it matches anywhere in a name", base::shell_word(pattern)),
        core.empty() || core == "."
            ? k_all
            : fmt::format(
                  "It is a regular expression. For names that begin so, write {}; for names that contain it, {}.",
                  base::shell_word("^" + core), base::shell_word("^.*" + core)));
}

Test meant_by(session::Session& session, Choice const& choice)
{
    Filter filter{.vhost = session.settings().vhost};
    if (!choice.pattern.empty()) {
        filter.pattern = policy::Pattern(choice.pattern);
    }
    return [filter, names = choice.names](management::Queue const& queue) {
        return is_named_by(queue, filter) && (names.empty() || std::ranges::contains(names, queue.name));
    };
}

std::optional<management::QueueKey> only_queue(session::Session& session, Choice const& choice)
{
    if (choice.names.size() != 1) {
        return std::nullopt;
    }
    return management::QueueKey(session.settings().vhost, choice.names.front());
}

std::vector<Listed> chosen_queues(session::Session& session, View const& view, Choice const& choice)
{
    check_visible(session, view);
    auto const& vhost = session.settings().vhost;
    auto const meant = meant_by(session, choice);
    std::vector<Listed> chosen;
    std::vector<std::string> known;
    for (auto const& one : view.queues) {
        if (one.queue.vhost != vhost) {
            continue;
        }
        known.push_back(one.queue.name);
        if (meant(one.queue)) {
            chosen.push_back(one);
        }
    }
    for (auto const& name : choice.names) {
        if (!choice.if_exists && !std::ranges::contains(known, name)) {
            throw base::Error(
                base::ExitCode::no, fmt::format(R"(queue "{}" in vhost "{}": no such queue)", name, vhost),
                base::advice("See `{}`, or choose the vhost with --vhost.", base::command("rmqha queue list")) +
                    base::did_you_mean(name, known));
        }
    }
    sort_by_name(chosen);
    return chosen;
}

namespace {

/// Whether the user is known to have no permission there. Throws NotFound if there is no such vhost.
bool is_hidden_vhost(session::Session& session, std::string const& vhost)
{
    constexpr base::milliseconds k_vhost_time = std::chrono::seconds(5);
    if (!management::has_address(vhost)) {
        return false;
    }
    session::Management api(session, session.clock.now() + k_vhost_time);
    auto const problem = management::problem_in(api.get(management::names_path("exchanges", vhost, "amq.direct")));
    if (problem && problem->kind == management::Problem::Kind::not_supported) {
        throw base::NotFound(base::ExitCode::no, fmt::format(R"(no such vhost "{}")", vhost),
                             "Check its spelling; names are case-sensitive.");
    }
    return problem && problem->kind == management::Problem::Kind::permission;
}

} // namespace

void require_vhost(session::Session& session, std::string const& vhost)
{
    is_hidden_vhost(session, vhost);
}

void require_permission(session::Session& session, std::string const& vhost)
{
    if (is_hidden_vhost(session, vhost)) {
        base::fail(base::ExitCode::denied, R"(vhost "{}": this user has no permission in it)", vhost);
    }
}

std::size_t skip_site_queues(std::vector<Listed>& chosen, Choice const& choice)
{
    return std::erase_if(
        chosen, [&](Listed const& one) { return choice.names.empty() && management::is_site_queue(one.queue.name); });
}

} // namespace rmqha::queues
