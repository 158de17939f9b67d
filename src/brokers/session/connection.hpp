#pragma once

#include "session/session.hpp"

#include "client/connector.hpp"

#include <string>

namespace rmqha::base {
class Stop;
}

namespace rmqha::session {

/// The deadline() of a command that logs in. The credentials are fetched before: a password command that asks nobody
/// must end by it, and what a person takes does not count.
base::TimePoint deadline_after_login(Session& session, base::milliseconds default_time);

/// A connector for the session's settings and credentials; `command` shows in the connections' names. What happens to
/// its connections is told on stderr (lost and waiting as notes, tries as details), and to `also` if that is given.
client::Connector make_connector(Session& session, std::string const& command, client::Observer also = {});

/// The same, to be stopped by `stop`, for who tells of its connections itself: details alone are told on stderr.
client::Connector make_quiet_connector(Session& session, std::string const& command, base::Stop& stop,
                                        client::Observer also);

} // namespace rmqha::session
