#include "session/management.hpp"

#include "base/advice.hpp"
#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "session/connection.hpp"
#include "session/network.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace rmqha::session {

namespace {

using Kind = management::Problem::Kind;

base::ExitCode code_of(Kind kind)
{
    switch (kind) {
    case Kind::silent:
        return base::ExitCode::timeout;
    case Kind::credentials:
    case Kind::permission:
        return base::ExitCode::denied;
    case Kind::unreadable:
        return base::ExitCode::protocol;
    case Kind::unknown_host:
        return base::ExitCode::no_host;
    case Kind::unreachable:
    case Kind::not_supported:
    case Kind::failed:
        break;
    }
    return base::ExitCode::unavailable;
}

base::Advice hint_of(Kind kind, bool external)
{
    switch (kind) {
    case Kind::credentials:
        if (external) {
            return "The management API does not accept a client certificate as login. Add --user and --password-file.";
        }
        return "Set the login with --user and --password-file, or RMQHA_PASSWORD.";
    case Kind::silent:
        return base::advice(
            "One hung node can delay the others by up to a minute. Check `{}`, or allow more time with --deadline.",
            base::command("rmqha monitor status"));
    default:
        return "";
    }
}

std::string checked_body(http::Result result, Management const& api, std::string const& subject)
{
    if (auto const problem = management::problem_in(result)) {
        api.fail(*problem, subject);
    }
    return std::move(std::get<http::Response>(result).body);
}

nlohmann::json checked_json(http::Result result, Management const& api, std::string const& subject)
{
    auto body = base::parsed_json<nlohmann::json>(checked_body(std::move(result), api, subject));
    if (!body.is_structured()) {
        api.fail(management::unreadable("a JSON object or array"), subject);
    }
    return body;
}

} // namespace

Management::Management(Session& session, base::milliseconds default_time)
    : Management(session, deadline_after_login(session, default_time))
{
}

Management::Management(Session& session, base::TimePoint deadline)
    : Management(session, session.settings(), session.credentials(), deadline)
{
}

Management::Management(Session& session, config::Settings const& settings, base::Credentials const& credentials,
                       base::TimePoint deadline)
    : Management(session, settings, credentials, deadline, nullptr)
{
}

Management::Management(Session& session, http::Transport& transport, base::TimePoint deadline)
    : Management(session, session.settings(), session.credentials(), deadline, nullptr, &transport)
{
}

Management Management::unstoppable(Session& session, base::milliseconds time)
{
    return {session, session.settings(), session.credentials(), session.clock.now() + time,
            std::make_unique<base::Stop const>()};
}

Management::Management(Session& session, config::Settings const& settings, base::Credentials const& credentials,
                       base::TimePoint deadline, std::unique_ptr<base::Stop const> never, http::Transport* transport)
    : m_never(std::move(never)),
      m_transport(transport != nullptr ? nullptr : session.network.make_transport()),
      m_deadline(deadline),
      m_clock(session.clock),
      m_external(credentials.external),
      m_client(settings.nodes, {credentials, settings.tls, settings.connection_timeout},
               {transport != nullptr ? *transport : *m_transport, m_never ? *m_never : session.stop, session.clock})
{
}

http::Result Management::get(std::string const& path, base::milliseconds patience)
{
    try {
        return m_client.get(path, std::min(m_deadline, m_clock.now() + patience));
    } catch (base::Error const& error) {
        return http::Fault{http::FaultKind::lost, error.what()};
    }
}

std::string Management::get_text(std::string const& path, std::string const& subject)
{
    return checked_body(get(path), *this, subject);
}

nlohmann::json Management::get_json(std::string const& path, std::string const& subject)
{
    return checked_json(get(path), *this, subject);
}

nlohmann::json Management::find_json(std::string const& path, std::string const& subject)
{
    auto result = get(path);
    auto const problem = management::problem_in(result);
    return problem && problem->kind == Kind::not_supported ? nlohmann::json() : checked_json(std::move(result), *this, subject);
}

void Management::allow(Session& session, base::milliseconds time)
{
    auto const given = session.deadline(base::milliseconds::max());
    m_deadline = given == base::k_never ? m_clock.now() + time : given;
}

void Management::limit(Session& session, base::milliseconds time)
{
    m_deadline = std::min<base::TimePoint>(session.deadline(base::milliseconds::max()), m_clock.now() + time);
}

void Management::fail(management::Problem const& problem, std::string const& subject) const
{
    if (problem.cause == management::Problem::Cause::tunnel) {
        throw base::Error(base::ExitCode::unavailable, fmt::format("{}: {}", subject, problem.reason), problem.hint);
    }
    auto const source = m_client.asked().empty() ? "" : m_client.asked() + " answered: ";
    base::Error const error(code_of(problem.kind), fmt::format("{}: {}{}", subject, source, problem.reason),
                            problem.cause == management::Problem::Cause::token ? base::k_token_hint
                            : problem.hint.empty()                             ? hint_of(problem.kind, m_external)
                                                                               : problem.hint);
    if (problem.cause == management::Problem::Cause::crash) {
        throw RequestCrashed(error);
    }
    throw base::Error(error);
}

} // namespace rmqha::session
