#include "session/session.hpp"

#include "session/network.hpp"

namespace rmqha::session {

namespace {

class SystemNetwork final : public Network {
public:
    std::unique_ptr<http::Transport> make_transport() override { return http::make_curl_transport(); }
    client::Dial make_dial(config::Settings const& settings, base::Credentials const& credentials,
                           std::string const& command) override
    {
        return client::make_dial(settings, credentials, command);
    }
};

} // namespace

Network& system_network()
{
    static SystemNetwork network;
    return network;
}

http::Transport& Session::transport()
{
    if (!m_transport) {
        m_transport = network.make_transport();
    }
    return *m_transport;
}

} // namespace rmqha::session
