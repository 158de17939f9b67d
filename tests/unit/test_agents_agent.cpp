#include "agents/agent.hpp"
#include "support/error_of.hpp"
#include "support/fake_channel.hpp"
#include "support/manual_clock.hpp"
#include "support/node_samples.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

using namespace rmqha;
using namespace std::chrono_literals;

TEST_CASE("an agent that is refused for long gives up, and one that is let in again does not", "[agents]")
{
    using Kind = amqp::FailureKind;
    test::TemporaryFolder const home;
    test::Variable const state("XDG_STATE_HOME", home.path().string());
    test::ManualClock clock;
    base::Stop stop;
    std::function<std::optional<Kind>()> refusal;
    auto const dial = [&](config::Node const& node, base::TimePoint /*deadline*/, base::Stop const& stop_seen) {
        client::Attempt attempt{.node = node};
        if (auto const kind = refusal()) {
            attempt.failure = amqp::Failure(*kind, "not now");
        } else {
            attempt.channel = std::make_unique<test::FakeChannel>(std::make_shared<test::FakeBroker>(), stop_seen);
        }
        return attempt;
    };
    agents::AgentWorld const world{
        .reach = {test::settings_for({1}), dial, clock}, .stop = stop, .note = [](auto const&) {}};
    auto const began = clock.now();
    auto const after = [&](base::Duration time) { return clock.now() - began >= time; };

    SECTION("refused")
    {
        refusal = [] { return Kind::denied; };
        CHECK(test::error_of([&] { agents::come_back("group", world); }).code() == base::ExitCode::denied);
        CHECK(after(15s));
        CHECK_FALSE(after(30s));
    }
    SECTION("refused while a node starts")
    {
        refusal = [&] { return after(10s) ? std::nullopt : std::optional(Kind::denied); };
        agents::come_back("group", world);
    }
    SECTION("not reached for long")
    {
        refusal = [&] {
            return after(2min) ? std::nullopt : std::optional(after(1min) ? Kind::denied : Kind::refused);
        };
        CHECK(test::error_of([&] { agents::come_back("group", world); }).code() == base::ExitCode::denied);
        CHECK(after(1min + 15s));
    }
}
