#include "base/stop.hpp"
#include "membership/forming.hpp"
#include "membership/work.hpp"
#include "recover/look.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_runner.hpp"
#include "support/manual_clock.hpp"
#include "support/node_status.hpp"
#include "support/recover_samples.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

/// A node that is alone, with one queue in each vhost. Every call of rabbitmqctl takes 40 seconds.
class SlowHost : public test::FakeRunner {
public:
    base::Finished run(std::string const& node, runner::Job const& job, base::Stop const& stop) override
    {
        if (job.argv.at(0) != "rabbitmqctl") {
            return FakeRunner::run(node, job, stop);
        }
        ++calls;
        bool const hangs = job.argv.at(1) == "export_definitions" && hanging_exports-- > 0;
        if (hangs || clock.now() + 40s > job.deadline) {
            clock.advance(job.deadline - clock.now());
            throw base::Error(base::ExitCode::timeout, "did not end in time");
        }
        clock.advance(40s);
        return {.status = 0, .output = output_of(job.argv), .errors = {}};
    }

    membership::Holdings holdings(base::Duration deadline = 1h)
    {
        base::Stop const stop;
        procedure::World const world{.runner = *this, .clock = clock, .stop = stop, .deadline = clock.now() + deadline};
        recover::Lookout lookout(world);
        return membership::look_for_form({.name = "prod", .nodes = {test::k_a}}, lookout, world).holdings.at(test::k_a);
    }

    test::ManualClock clock;
    int vhosts = 1;
    std::string messages = "7\n";
    int hanging_exports = 0;
    int calls = 0;

private:
    std::string output_of(std::vector<std::string> const& argv) const
    {
        if (test::status_line().ends_with(argv.back())) {
            return test::status_answer({test::k_a}, {test::k_a}).output;
        }
        if (argv.at(1) == "export_definitions") {
            auto definitions = json::object();
            for (int number = 0; number < vhosts; ++number) {
                definitions["queues"].push_back({{"name", "orders"}, {"vhost", std::to_string(number)}});
            }
            return definitions.dump();
        }
        return argv.back().contains("messages") ? messages : "";
    }
};

} // namespace

TEST_CASE("a slow node tells what it holds, in as many calls for 100 vhosts as for one", "[members]")
{
    SlowHost small;
    CHECK(small.holdings().messages == 7U);
    SlowHost large;
    large.vhosts = 100;
    CHECK(large.holdings().queues.size() == 100);
    CHECK(large.calls == small.calls);
}

TEST_CASE("messages that a node cannot count are unknown", "[members]")
{
    SlowHost host;
    host.messages = GENERATE("unknown\n", "");
    CHECK_FALSE(host.holdings().messages.has_value());
}

TEST_CASE("a query that hangs is run once more, but not after the deadline", "[members]")
{
    SlowHost host;
    host.hanging_exports = 1;
    CHECK(host.holdings().messages == 7U);

    host.hanging_exports = 3;
    CHECK(test::error_of([&] { host.holdings(); }).code() == base::ExitCode::timeout);
    CHECK(host.hanging_exports == 1);

    CHECK(test::error_of([&] { host.holdings(150s); }).code() == base::ExitCode::timeout);
    CHECK(host.hanging_exports == 0);
}

TEST_CASE("why a host cannot be reached does not repeat the name of its node", "[members]")
{
    struct : test::FakeRunner {
        runner::Status status(std::string const& node, base::TimePoint /*deadline*/,
                              base::Stop const& /*stop*/) override
        {
            throw base::Error(base::ExitCode::unavailable, node + ": no route to host");
        }
    } host;
    CHECK(recover::look_at(host, test::k_a, {}, base::Stop()).unreached == "no route to host");
}

TEST_CASE("messages in exclusive queues are data, too", "[members]")
{
    SlowHost host;
    host.vhosts = 0;
    CHECK(membership::to_text(host.holdings()) == "7 messages in exclusive queues");
    host.messages = "0\n";
    CHECK(membership::to_text(host.holdings()).empty());
}

TEST_CASE("an interruption ends the growing of queues, but not a join", "[members]")
{
    struct : test::FakeRunner {
        base::Finished run(std::string const& /*node*/, runner::Job const& /*job*/, base::Stop const& stop) override
        {
            stop.throw_if_requested();
            return {};
        }
    } host;
    test::ManualClock clock;
    base::Stop stop;
    stop.request();
    procedure::World const world{.runner = host, .clock = clock, .stop = stop, .deadline = clock.now() + 1h};
    membership::Joining work(test::k_b, test::k_a, {}, world);
    procedure::Step step;
    step.commands = {{test::k_b, std::vector<std::string>{"true"}}};
    step.code = "join";
    CHECK_NOTHROW(work.take(step));
    step.code = "grow";
    CHECK_THROWS_AS(work.take(step), base::Interrupted);
}
