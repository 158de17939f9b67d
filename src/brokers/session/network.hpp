#pragma once

#include "client/connector.hpp"
#include "http/transport.hpp"

#include <memory>
#include <string>

namespace rmqha::session {

/// The connections of a session, over HTTP and AMQP. Tests put a broker in memory here. Thread-safe.
class Network {
public:
    Network() = default;
    Network(Network const&) = delete;
    Network& operator=(Network const&) = delete;
    virtual ~Network() = default;

    virtual std::unique_ptr<http::Transport> make_transport() = 0;
    /// See client::make_dial().
    virtual client::Dial make_dial(config::Settings const& settings, base::Credentials const& credentials,
                                   std::string const& command) = 0;
};

} // namespace rmqha::session
