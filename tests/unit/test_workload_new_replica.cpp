#include "workload/new_replica.hpp"

#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_context.hpp"
#include "support/fake_runner.hpp"
#include "support/scripted_server.hpp"

#include <fmt/format.h>

using namespace rmqha;

TEST_CASE("a queue that a policy mirrors from its first message gets no copy that could be measured")
{
    test::ScriptedServer const server([](test::Peer& peer) {
        peer.read_until("\r\n\r\n");
        std::string const queue = R"({"name":"q","vhost":"/","type":"classic","node":"r@a","policy":"ha-all",)"
                                  R"("slave_nodes":["r@b"],"synchronised_slave_nodes":["r@b"]})";
        peer.send(
            fmt::format("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}", queue.size(), queue));
    });
    test::FakeContext context({{.host = "127.0.0.1", .management_port = server.port(), .name = {}}});
    test::FakeRunner runner;
    auto const error = test::error_of([&] {
        workload::NewReplica(context, runner,
                          {.type = workload::QueueType::mirrored, .queue = "q", .deadline = base::k_never});
    });
    CHECK(error.code() == base::ExitCode::data);
    CHECK_THAT(error.what(), Catch::StartsWith("policy \"ha-all\" mirrors every new queue in this vhost"));
}
