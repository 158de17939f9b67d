#pragma once

#include "session/management.hpp"
#include "support/fake_context.hpp"
#include "support/fake_transport.hpp"
#include "support/scripted_server.hpp"

namespace rmqha::test {

/// A session whose two nodes, 127.0.0.1:1 and 127.0.0.1:2, answer HTTP from memory and refuse AMQP.
struct FakeManagement {
    FakeManagement() { transport.answer("/api/whoami", 200, R"({"name":"guest","tags":["administrator"]})"); }

    FakeContext context{{{.host = "127.0.0.1", .port = refusing_port(), .management_port = 1, .name = {}},
                         {.host = "127.0.0.1", .port = refusing_port(), .management_port = 2, .name = {}}}};
    FakeTransport transport;
    session::Management api{context, transport, context.clock.now() + std::chrono::minutes(1)};
};

} // namespace rmqha::test
