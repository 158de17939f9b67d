#pragma once

#include "session/network.hpp"
#include "support/fake_transport.hpp"

#include <stdexcept>

namespace rmqha::test {

/// All its transports answer as `http` does. It has no AMQP.
class FakeNetwork final : public session::Network {
public:
    std::unique_ptr<http::Transport> make_transport() override { return std::make_unique<Borrowed>(http); }
    client::Dial make_dial(config::Settings const& /*settings*/, base::Credentials const& /*credentials*/,
                           std::string const& /*command*/) override
    {
        throw std::logic_error("not for this test");
    }

    FakeTransport http;

private:
    class Borrowed final : public http::Transport {
    public:
        explicit Borrowed(FakeTransport& owner) : m_owner(owner) {}

        std::vector<http::Result> perform(std::vector<http::Request> const& requests, base::TimePoint deadline,
                                          base::Stop const& stop) override
        {
            return m_owner.perform(requests, deadline, stop);
        }

    private:
        FakeTransport& m_owner;
    };
};

} // namespace rmqha::test
