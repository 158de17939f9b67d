#include "drill/round.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "support/amqp_frames.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/node_samples.hpp"
#include "support/temporary_folder.hpp"

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

/// The machine's time, which can be put forward. For one thread.
class HastyClock final : public base::Clock {
public:
    base::TimePoint now() const override { return m_clock.now() + m_ahead; }
    std::chrono::system_clock::time_point wall() const override { return m_clock.wall(); }
    void sleep_until(base::TimePoint until, base::Stop const& stop) override
    {
        m_clock.sleep_until(until - m_ahead, stop);
    }
    void advance(base::Duration by) { m_ahead += by; }

private:
    base::SystemClock m_clock;
    base::Duration m_ahead{};
};

/// One that must not happen.
class WrongFault final : public drill::Fault {
public:
    void begin() override { throw base::Error(base::ExitCode::unavailable, "something was broken"); }
    void mend() override {}
};

/// A broker that confirms one message, and has an alarm from then on.
void raises_alarm(test::Peer& peer)
{
    namespace wire = test::wire;
    wire::accept_login(peer);
    wire::await(peer, "85.10");
    peer.send(wire::confirm_select_ok());
    wire::await(peer, "body");
    peer.send(wire::blocked("low on memory") + wire::ack(1));
    peer.wait_for_close();
}

} // namespace

TEST_CASE("nothing is broken while an alarm blocks publishers", "[drill]")
{
    test::ScriptedServer const server(raises_alarm);
    test::TemporaryFolder const folder;
    auto const settings = test::settings_for({server.port()});
    base::SystemClock system;
    auto const connect = [&](std::size_t, base::Stop& stop, client::Observer observer) {
        return client::Connector(settings,
                                  {.dial = client::make_dial(settings, {.user = "u", .password = "p"}, "test"),
                                   .state_file = folder / "state.json",
                                   .clock = system,
                                   .stop = stop,
                                   .observer = std::move(observer)});
    };
    HastyClock clock;
    base::Stop const stop;
    WrongFault fault;
    drill::RoundObserver const observer{.note = [](auto const&) {},
                                        .progress =
                                            [&](std::string const& text) { // it knows of the alarm by then
                                                clock.advance(text.starts_with("warming up: 1 confirmed") ? 1h : 0h);
                                            },
                                        .broken = [](bool) {},
                                        .leader = {}};
    drill::RoundOptions options;
    options.load.queue = "jobs";
    options.load.nodes = 1;
    options.late_consumers = true;
    auto const error = test::error_of([&] { drill::run_round(fault, connect, options, observer, clock, stop); });
    CHECK(error.what() == std::string("an alarm blocks publishers, though no fault has been injected yet"));
}
