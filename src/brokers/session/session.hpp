#pragma once

#include "base/clock.hpp"
#include "config/settings.hpp"

#include <memory>

namespace rmqha::base {
class Stop;
struct Credentials;
} // namespace rmqha::base
namespace rmqha::config {
class Configuration;
}
namespace rmqha::http {
class Transport;
}
namespace rmqha::output {
class Console;
}

namespace rmqha::session {

class Network;
/// The one over sockets.
Network& system_network();

/// Settings, credentials, network, console, stop token and clock of one command.
class Session {
public:
    virtual ~Session() = default;

    /// Resolved on first use. Throws Error(usage or config).
    virtual config::Settings const& settings() = 0;
    /// What the settings come from.
    virtual config::Configuration& configuration() = 0;
    /// User and password; reads the file, runs the command or asks on the terminal on first use. Where nobody can be
    /// asked, the work must end by the deadline(), when that was asked for before.
    virtual base::Credentials const& credentials() = 0;
    /// When all of it must have ended: --deadline, else `default_time`, from its start. The time a person took to
    /// answer a question before does not count. milliseconds::max() means never. Depends on no context: see
    /// config::Configuration::deadline().
    virtual base::TimePoint deadline(base::milliseconds default_time) = 0;
    /// Created on first use. Not thread-safe: other threads make their own.
    http::Transport& transport();

    output::Console& console;
    base::Stop& stop;
    base::Clock& clock;
    Network& network;

protected:
    Session(output::Console& c, base::Stop& s, base::Clock& k, Network& n = system_network())
        : console(c), stop(s), clock(k), network(n)
    {
    }

private:
    std::shared_ptr<http::Transport> m_transport;
};

} // namespace rmqha::session
