#include "agents/post.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/node_samples.hpp"
#include "support/scripted_server.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

using namespace rmqha;
using namespace std::chrono_literals;

TEST_CASE("who says nothing is given up, unless one's own letters do not go out either", "[agents]")
{
    agents::Pulse pulse;
    base::TimePoint now{1h};
    auto const beats = [&](int seconds, bool idle) {
        int count = 0;
        for (auto const end = now + std::chrono::seconds(seconds); now < end; now += 10ms) {
            count += pulse.due(now, idle) ? 1 : 0;
        }
        return count;
    };
    CHECK(beats(18, true) == 9);
    CHECK_FALSE(pulse.gone());
    CHECK(beats(600, false) == 0);
    CHECK_FALSE(pulse.gone());
    pulse.heard();
    CHECK(beats(18, true) == 9);
    CHECK_FALSE(pulse.gone());
    CHECK(beats(6, true) == 3);
    CHECK(pulse.gone());
    pulse.heard();
    CHECK_FALSE(pulse.gone());
}

TEST_CASE("the queue of a group is not waited for beyond the deadline", "[agents]")
{
    test::TemporaryFolder const home;
    test::Variable const state("XDG_STATE_HOME", home.path().string());
    test::BlackHole const silent;
    auto settings = test::settings_for({silent.port()});
    settings.connection_timeout = 24h; // or it would end without the deadline, too
    base::SystemClock clock;
    base::Stop stop;
    agents::Reach const reach{settings, client::make_dial(settings, {.user = "u", .password = "p"}, "test"), clock,
                              clock.now() + 100ms};
    CHECK(test::error_of([&] { agents::open_group("group", reach, stop); }).code() == base::ExitCode::timeout);
}
