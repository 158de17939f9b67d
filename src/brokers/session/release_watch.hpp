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
    /// The broker's internals can change with any patch, but its interfaces only with a series.
    enum class Step { series, patch };

    /// Both must outlive it, and it must outlive its transports.
    ReleaseWatch(Network& network, output::Console& console, Step step)
        : m_network(network), m_console(console), m_step(step)
    {
    }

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
    Step m_step;
    std::once_flag m_warned;
};

} // namespace rmqha::session
