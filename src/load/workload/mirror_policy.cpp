#include "workload/mirror_policy.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/shell.hpp"
#include "base/stop.hpp"
#include "http/transport.hpp"
#include "management/answer.hpp"
#include "management/client.hpp"
#include "policy/requests.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <utility>

namespace rmqha::workload {

using base::Error;
using base::ExitCode;
using Kind = management::Problem::Kind;

namespace {

/// One conversation with the management API, of half a minute at most. No stop of the command cuts it short: what was
/// made must be removed.
class Conversation {
public:
    Conversation(Target const& target, base::TimePoint deadline)
        : m_client(target.settings.nodes, {target.credentials, target.settings.tls, target.settings.connection_timeout},
                   {*m_transport, m_never, target.clock}),
          m_deadline(std::min<base::TimePoint>(deadline, target.clock.now() + std::chrono::seconds(30)))
    {
    }

    http::Result get(char const* path) { return m_client.get(path, m_deadline); }
    http::Result write(management::Write const& wanted) { return m_client.write(wanted, m_deadline); }

private:
    base::Stop const m_never;
    std::unique_ptr<http::Transport> const m_transport = http::make_curl_transport();
    management::Client m_client;
    base::TimePoint const m_deadline;
};

template <typename Value>
Value required(management::Answer<Value> answer)
{
    if (auto const* const problem = management::problem_of(answer)) {
        auto const what = fmt::format("policy to mirror the queues: {}", problem->reason);
        if (problem->kind == Kind::silent) {
            throw Error(ExitCode::timeout, what,
                        base::advice("One hung node can delay the others by up to a minute. Check `{}`.",
                                     base::command("rmqha monitor status")));
        }
        bool const denied = problem->kind == Kind::credentials || problem->kind == Kind::permission;
        throw Error(denied ? ExitCode::denied : ExitCode::unavailable, what);
    }
    return std::get<Value>(std::move(answer));
}

/// What a regular expression must escape of the names that commands give.
std::string escaped(std::string const& name)
{
    std::string pattern;
    for (char const letter : name) {
        pattern += letter == '.' ? "\\." : std::string(1, letter);
    }
    return pattern;
}

} // namespace

void MirrorPolicy::require_mirroring(Target const& target)
{
    Conversation api(target, target.deadline);
    if (!required(management::read_mirroring(api.get(management::path::k_deprecated_features)))) {
        throw Error(ExitCode::data,
                    "--queue-type mirrored: this broker has no mirrored queues; RabbitMQ 4 removed them",
                    "Use quorum queues, which are replicated: --queue-type quorum.");
    }
}

MirrorPolicy::MirrorPolicy(Target const& target, std::string prefix, std::vector<std::string> const& nodes)
    : m_target(target),
      m_prefix(std::move(prefix)),
      m_path(management::path_of(management::path::k_policies, target.settings.vhost, m_prefix))
{
    require_mirroring(target);
    policy::Policy mirroring{.vhost = target.settings.vhost,
                             .name = m_prefix,
                             .pattern = "^" + escaped(m_prefix),
                             .apply_to = "queues",
                             .priority = 1'000,
                             .definition = {{"ha-mode", nodes.empty() ? R"("all")" : R"("nodes")"},
                                            {"ha-sync-mode", R"("automatic")"}}};
    if (!nodes.empty()) {
        mirroring.definition["ha-params"] = base::json_text(nlohmann::json(nodes));
    }
    Conversation api(m_target, m_target.deadline);
    try {
        required(management::read_written(api.write(policy::request_of({.after = mirroring}))));
    } catch (Error const& error) {
        if (error.code() != ExitCode::denied) { // the broker may have made it all the same
            remove();
        }
        throw;
    }
}

MirrorPolicy::~MirrorPolicy()
{
    remove();
}

void MirrorPolicy::remove() noexcept
{
    std::string reason;
    try {
        Conversation api(m_target, base::k_never);
        auto const removed =
            management::read_written(api.write({.method = "DELETE", .path = m_path, .repeatable = true}));
        auto const* const problem = management::problem_of(removed);
        if (problem == nullptr || problem->kind == Kind::not_supported) { // 404: there is none
            return;
        }
        reason = problem->reason;
    } catch (std::exception const& error) {
        reason = error.what();
    }
    std::vector<std::string> words{"rmqha", "policy", "delete", m_prefix, "--yes"};
    words.insert(words.end(), m_target.cluster_flags.begin(), m_target.cluster_flags.end());
    m_target.console.warn_incomplete(
        fmt::format("could not delete a policy ({}); once all nodes are running, delete it with: {}", reason,
                    base::shell_line(words)));
}

} // namespace rmqha::workload
