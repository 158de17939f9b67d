#include "queues/removal.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_management.hpp"

#include <fmt/format.h>

using namespace rmqha;
using base::ExitCode;

namespace {

using Paths = std::vector<std::string>;

queues::Listed holding(std::uint64_t ready, std::uint64_t unacknowledged = 0, std::string const& type = "classic")
{
    queues::Listed one;
    one.queue.vhost = "/";
    one.queue.name = "q";
    one.queue.type = type;
    one.queue.leader = "rabbit@a";
    one.queue.messages = ready + unacknowledged;
    one.queue.messages_ready = ready;
    one.queue.messages_unacknowledged = unacknowledged;
    return one;
}

queues::Doomed doomed(std::uint64_t ready, std::uint64_t unacknowledged = 0)
{
    auto const listed = holding(ready, unacknowledged);
    management::Queue const& queue = listed.queue;
    return {.queue = queue};
}

struct Broker : test::FakeManagement {
    Broker()
    {
        for (auto const* const end : {"", "/contents", "?if-empty=true", "?if-empty=true&if-unused=true"}) {
            transport.answer("DELETE", std::string("/api/queues/%2F/q") + end, http::Response{204, "", {}});
        }
    }

    /// The DELETE requests that were sent, from the queue's name on.
    Paths deleted() const
    {
        Paths paths;
        for (auto const& request : transport.asked()) {
            if (request.method == "DELETE") {
                paths.push_back(request.url.substr(request.url.find("%2F/") + 4));
            }
        }
        return paths;
    }
};

} // namespace

TEST_CASE_METHOD(Broker, "a purge and the conditions of a delete are passed to the broker", "[queues]")
{
    CHECK(queues::remove_queue(api, doomed(3), {}).problem.empty());
    CHECK(queues::remove_queue(api, doomed(3), {.purge = true}).problem.empty());
    CHECK(queues::remove_queue(api, doomed(0), {.if_empty = true, .if_unused = true}).problem.empty());
    CHECK(deleted() == Paths{"q", "q/contents", "q?if-empty=true&if-unused=true"});
}

TEST_CASE_METHOD(Broker, "--if-empty keeps a queue with unacknowledged messages", "[queues]")
{
    CHECK(queues::remove_queue(api, doomed(0, 2), {.if_empty = true}).problem == "it has 2 unacknowledged messages");
    CHECK(deleted().empty());
}

TEST_CASE_METHOD(Broker, "a delete without an answer has an unknown outcome", "[queues]")
{
    transport.answer("DELETE", "/api/queues/%2F/q", http::Fault{http::FaultKind::lost, "reset"});
    auto const outcome = queues::remove_queue(api, doomed(1), {});
    CHECK(outcome.unknown);
    CHECK(queues::exit_code_of({outcome}) == ExitCode::unavailable);
    CHECK(queues::exit_code_of({outcome, {.doomed = {}, .problem = ""}}) == ExitCode::partial);
}

TEST_CASE_METHOD(Broker, "a queue that is not found counts as deleted only while its node is running", "[queues]")
{
    transport.answer("DELETE", "/api/queues/%2F/q", http::Response{404, R"({"error":"Object Not Found"})", {}});
    bool const running = GENERATE(true, false);
    transport.answer(management::path::k_nodes, 200, fmt::format(R"([{{"name":"rabbit@a","running":{}}}])", running));
    CHECK(queues::remove_queue(api, doomed(1), {}).problem.empty() == running);
}

TEST_CASE("what a queue's type does not support is refused before anything is removed", "[queues]")
{
    auto const code = [](std::string const& type, queues::Removal const& removal) {
        return test::error_of([&] { queues::check_removable({holding(0), holding(0, 0, type)}, removal); }).code();
    };
    CHECK(code("stream", {.purge = true}) == ExitCode::usage);
    CHECK_NOTHROW(queues::check_removable({holding(0, 0, "quorum")}, {.purge = true}));
}
