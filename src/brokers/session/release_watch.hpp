#pragma once

#include "session/network.hpp"

#include <mutex>

namespace rmqha::output {
class Console;
}

namespace rmqha::session {

/// Warns once if a management API reports a release that is newer than rmqha knows. Sends no request of its own.
class ReleaseWatch final : public Network {
public:
    /// Both must outlive it, and it must outlive its transports.
    ReleaseWatch(Network& network, output::Console& console) : m_network(network), m_console(console) {}

    std::unique_ptr<http::Transport> make_transport() override;
    client::Dial make_dial(config::Settings const& settings, base::Credentials const& credentials,
                           std::string const& command) override
    {
        return m_network.make_dial(settings, credentials, command);
    }

private:
    class Transport;
    void check(std::string_view answer);

    Network& m_network;
    output::Console& m_console;
    std::once_flag m_warned;
};

} // namespace rmqha::session
