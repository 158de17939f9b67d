#include "session/connection.hpp"

#include "client/node_figures.hpp"
#include "output/console.hpp"
#include "session/network.hpp"

#include <fmt/format.h>

namespace rmqha::session {

namespace {

std::string text_of(client::ConnectionEvent const& event)
{
    using Kind = client::ConnectionEvent::Kind;
    switch (event.kind) {
    case Kind::connected:
        return fmt::format("connected to {} ({})", event.node, event.text);
    case Kind::failed:
        return fmt::format("{}: {}", event.node, event.text);
    case Kind::lost:
        return event.of_tunnel ? event.text : fmt::format("lost {}: {}", event.node, event.text);
    case Kind::left:
        return fmt::format("leaving {}: {}", event.node, event.text);
    case Kind::waiting:
    case Kind::forgetful:
        return event.text;
    }
    return {};
}

void tell(output::Console& console, client::ConnectionEvent const& event)
{
    using Kind = client::ConnectionEvent::Kind;
    bool const grave = event.kind != Kind::connected && event.kind != Kind::failed;
    grave ? console.note(text_of(event)) : console.detail(text_of(event));
}

client::Connector make_connector(Session& session, std::string const& command, base::Stop& stop,
                                  client::Observer observer)
{
    auto const& settings = session.settings();
    auto const& credentials = session.credentials();
    return {settings,
            {.dial = session.network.make_dial(settings, credentials, command),
             .figures = client::make_figures_source(settings, credentials),
             .clock = session.clock,
             .stop = stop,
             .observer = std::move(observer)}};
}

} // namespace

base::TimePoint deadline_after_login(Session& session, base::milliseconds default_time)
{
    session.deadline(default_time);
    session.credentials();
    return session.deadline(default_time);
}

client::Connector make_connector(Session& session, std::string const& command, client::Observer also)
{
    return make_connector(session, command, session.stop,
                          [&console = session.console, also = std::move(also)](client::ConnectionEvent const& event) {
                              tell(console, event);
                              if (also) {
                                  also(event);
                              }
                          });
}

client::Connector make_quiet_connector(Session& session, std::string const& command, base::Stop& stop,
                                        client::Observer also)
{
    return make_connector(session, command, stop,
                          [&console = session.console, also = std::move(also)](client::ConnectionEvent const& event) {
                              using Kind = client::ConnectionEvent::Kind;
                              if (event.kind != Kind::connected && event.kind != Kind::lost) {
                                  console.detail(text_of(event));
                              }
                              if (also) {
                                  also(event);
                              }
                          });
}

} // namespace rmqha::session
