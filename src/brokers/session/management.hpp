#pragma once

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/stop.hpp"
#include "management/answer.hpp"
#include "management/client.hpp"
#include "session/session.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>
#include <variant>

namespace rmqha::session {

/// What Management throws for Problem::Cause::crash.
class RequestCrashed : public base::Error {
public:
    explicit RequestCrashed(base::Error const& error) : Error(error) {}
};

/// The management API of the session's cluster, asked of one node until the command's deadline. Its answers are values;
/// whatever else came is thrown as Error: `subject` is what messages begin with.
class Management {
public:
    /// `default_time` counts when no --deadline was given.
    Management(Session& session, base::milliseconds default_time);
    /// For a part of a command that goes on.
    Management(Session& session, base::TimePoint deadline);
    /// Of another cluster; both must outlive it.
    Management(Session& session, config::Settings const& settings, base::Credentials const& credentials,
               base::TimePoint deadline);
    /// Over the caller's transport, which must outlive it.
    Management(Session& session, http::Transport& transport, base::TimePoint deadline);
    /// For what has to be put right within `time` even when the command was told to stop.
    static Management unstoppable(Session& session, base::milliseconds time);

    /// GET read by `read`.
    template <typename Value>
    Value get(std::string const& path, management::Answer<Value> (*read)(http::Result const&),
              std::string const& subject)
    {
        return value(read(m_client.get(path, m_deadline)), subject);
    }

    http::Result get(std::string const& path) { return m_client.get(path, m_deadline); }
    /// For what the command can do without: waits no longer than `patience`, and is a Fault when no node is reached.
    http::Result get(std::string const& path, base::milliseconds patience);
    /// The body of the answer; as JSON, which it must be; and the same, but null when there is no such object.
    std::string get_text(std::string const& path, std::string const& subject);
    nlohmann::json get_json(std::string const& path, std::string const& subject);
    nlohmann::json find_json(std::string const& path, std::string const& subject);
    http::Result write(management::Write const& wanted) { return m_client.write(wanted, m_deadline); }

    /// The value, or the problem thrown.
    template <typename Value>
    Value value(management::Answer<Value> answer, std::string const& subject) const
    {
        if (auto const* const problem = management::problem_of(answer)) {
            fail(*problem, subject);
        }
        return std::get<Value>(std::move(answer));
    }
    [[noreturn]] void fail(management::Problem const& problem, std::string const& subject) const;

    base::TimePoint deadline() const noexcept { return m_deadline; }
    /// Gives what follows `time` of its own, or the rest of a --deadline that was given.
    void allow(Session& session, base::milliseconds time);
    /// For what the command can do without, or tries again: `time`, or less if --deadline comes first.
    void limit(Session& session, base::milliseconds time);

private:
    Management(Session& session, config::Settings const& settings, base::Credentials const& credentials,
               base::TimePoint deadline, std::unique_ptr<base::Stop const> never, http::Transport* transport = nullptr);

    std::unique_ptr<base::Stop const> m_never;    ///< null: the session's stop counts
    std::unique_ptr<http::Transport> m_transport; ///< null: the caller has one
    base::TimePoint m_deadline;
    base::Clock const& m_clock;
    bool m_external; ///< the login is by client certificate
    management::Client m_client;
};

} // namespace rmqha::session
