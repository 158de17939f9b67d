#include "workload/queues.hpp"

#include "support/amqp_frames.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/node_samples.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <atomic>

using namespace rmqha;
using namespace std::chrono_literals;
namespace wire = test::wire;

namespace {

/// A node that makes and removes queues, and counts those made.
test::ScriptedServer::Script makes_queues(std::atomic<int>& made)
{
    return [&made](test::Peer& peer) {
        wire::accept_login(peer);
        while (!peer.quitting()) {
            auto const frame = wire::read_frame(peer);
            if (frame == "50.10") {
                ++made;
                peer.send(wire::method(50, 11, wire::short_string("queue") + wire::u32(0) + wire::u32(0)));
            } else if (frame == "50.40") {
                peer.send(wire::method(50, 41, wire::u32(0)));
            } else if (frame == "10.50") {
                peer.send(wire::method(10, 51));
                return;
            }
        }
    };
}

/// Whoever wants queues on these nodes for a load.
struct QueueUser {
    explicit QueueUser(std::vector<std::uint16_t> const& ports) : settings(test::settings_for(ports)) {}

    workload::Queues queues(std::size_t count)
    {
        return {{settings, credentials, console, clock, stop, deadline}, {.count = count}};
    }

    test::TemporaryFolder const home;
    test::Variable const state{"XDG_STATE_HOME", home.path().string()};
    config::Settings settings;
    base::Credentials const credentials{.user = "u", .password = "p"};
    output::Console console{output::Console::Options{.quiet = true}};
    base::SystemClock clock;
    base::Stop stop;
    base::TimePoint deadline = base::k_never;
};

} // namespace

TEST_CASE("the queues of a load are not waited for beyond the deadline")
{
    test::BlackHole const silent;
    QueueUser user({silent.port()});
    user.settings.connection_timeout = 24h; // or it would end without the deadline, too
    user.deadline = user.clock.now() + 100ms;
    CHECK(test::error_of([&] { user.queues(1); }).code() == base::ExitCode::timeout);
}

TEST_CASE("each node is asked for its share of the queues of a load, and so leads it")
{
    std::atomic<int> made[2]{};
    test::ScriptedServer const one(makes_queues(made[0]));
    test::ScriptedServer const other(makes_queues(made[1]));
    QueueUser user({one.port(), other.port()});
    CHECK(user.queues(6).names().size() == 6);
    CHECK(made[0] == 3);
    CHECK(made[1] == 3);
}

TEST_CASE("a node that takes no connection is tried again for the queues of a load")
{
    std::atomic<int> made{0};
    test::ScriptedServer const server({[](test::Peer& peer) { peer.close(); }, makes_queues(made)});
    QueueUser user({server.port()});
    user.settings.connection_attempts = 2;
    user.settings.retry_delay = 1ms;
    CHECK(user.queues(2).names().size() == 2);
    CHECK(made == 2);
}

TEST_CASE("a queue of a load that is gone has no messages, and of one whose node is down nobody knows")
{
    struct Answer {
        char const* text;
        std::optional<std::uint64_t> depth;
    };
    auto const answer = GENERATE(Answer{"NOT_FOUND - no queue 'q' in vhost '/'", 0},
                                 Answer{"NOT_FOUND - home node 'r@a' of durable queue 'q' in vhost '/' is down or "
                                        "inaccessible",
                                        std::nullopt});
    CAPTURE(answer.text);
    std::atomic<int> made{0};
    auto const refuses = [&](test::Peer& peer) {
        wire::accept_login(peer);
        wire::await(peer, "50.10");
        peer.send(wire::channel_close(404, answer.text));
        peer.wait_for_close();
    };
    test::ScriptedServer const server({makes_queues(made), refuses, makes_queues(made)});
    QueueUser user({server.port()});
    auto queues = user.queues(1);
    CHECK(queues.depth(queues.names().front()) == answer.depth);
}
