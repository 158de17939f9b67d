#include "amqp/failure.hpp"
#include "management/problem.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("a closed channel has the cause that the broker gave", "[amqp]")
{
    using amqp::Cause;
    auto const cause = [](std::uint16_t code, char const* text) {
        return amqp::failure_of_close(true, code, text).cause();
    };
    CHECK(cause(404, "NOT_FOUND - no queue 'q' in vhost '/'") == Cause::no_queue);
    CHECK(cause(404, "NOT_FOUND - no exchange 'x' in vhost '/'") == Cause::no_exchange);
    CHECK(cause(406, "PRECONDITION_FAILED - inequivalent arg 'durable' for queue 'q'") == Cause::inequivalent);
    CHECK(cause(404, "NOT_FOUND - home node 'a@b' of durable queue 'q' in vhost '/' is down or inaccessible") ==
          Cause::other);
    CHECK(cause(404, "NOT_FOUND - queue 'no queue ' in vhost '/' process is stopped by supervisor") == Cause::other);
    CHECK(cause(406, "PRECONDITION_FAILED - invalid arg 'x-expires' for queue 'inequivalent arg'") == Cause::other);
}

TEST_CASE("an error of the management API has the cause that the broker gave", "[management]")
{
    using Cause = management::Problem::Cause;
    auto const cause = [](int status, std::string const& error, std::string const& reason) {
        auto const body = R"({"error":")" + error + R"(","reason":")" + reason + R"("})";
        return management::problem_in(http::Response{status, body, {}}).value().cause;
    };
    CHECK(cause(400, "bad_request", "PRECONDITION_FAILED - queue 'q' in vhost '/' not empty") == Cause::not_empty);
    CHECK(cause(400, "bad_request", "queue 'q' in vhost '/' in use") == Cause::in_use);
    CHECK(cause(400, "bad_request", "queue 'not empty, in use' in vhost '/' timed out") == Cause::other);
    CHECK(cause(400, "bad_request", "Stats in management UI are disabled on this node") == Cause::statistics_disabled);
    CHECK(cause(401, "not_authorised", "Not administrator user") == Cause::not_administrator);
    CHECK(cause(401, "not_authorised", "Not monitor user") == Cause::other);
}
