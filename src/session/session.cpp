#include "session/session.hpp"

#include "http/transport.hpp"

namespace rmqha::session {

http::Transport& Session::transport()
{
    if (!m_transport) {
        m_transport = http::make_curl_transport();
    }
    return *m_transport;
}

} // namespace rmqha::session
