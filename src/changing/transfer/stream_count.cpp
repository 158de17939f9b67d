#include "transfer/stream_count.hpp"

#include "management/users.hpp"
#include "output/console.hpp"
#include "session/management.hpp"

#include <set>

namespace rmqha::transfer {

std::optional<std::uint64_t> count_stream(session::Session& session, amqp::StreamCount wanted)
{
    auto const& settings = session.settings();
    std::set<std::uint16_t> ports;
    try {
        session::Management api(session, session.clock.now() + std::chrono::seconds(5));
        wanted.cluster_name = api.get(management::path::k_overview, management::read_overview, "overview").cluster_name;
        for (auto const& one : api.get(management::path::k_listeners, management::read_listeners, "listeners")) {
            if (one.protocol == (settings.tls.enabled ? "stream/ssl" : "stream")) {
                ports.insert(one.port);
            }
        }
    } catch (base::Error const& error) {
        session.console.detail(error.what());
    }
    amqp::OpenOptions const options{
        .credentials = session.credentials(), .vhost = settings.vhost, .connection_name = "rmqha stream count"};
    for (std::set<std::string> hosts; auto const& node : settings.nodes) {
        for (auto const port :
             hosts.insert(node.host).second && !options.credentials.external ? ports : std::set<std::uint16_t>{}) {
            try {
                return amqp::count_stream_messages(
                    {.host = node.host, .port = port, .tls = settings.tls, .tunnel = node.tunnel}, options, wanted,
                    session.stop);
            } catch (base::Error const& error) {
                session.console.detail(error.what());
            }
        }
    }
    return std::nullopt;
}

} // namespace rmqha::transfer
