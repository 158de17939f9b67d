#include "base/fd.hpp"
#include "messaging/sink.hpp"
#include "output/console.hpp"
#include "support/catch.hpp"
#include "support/manual_clock.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

struct Pipe {
    base::Fd reader;
    base::Fd writer;

    Pipe()
    {
        std::array<int, 2> ends{};
        REQUIRE(::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) == 0);
        reader.reset(ends[0]);
        writer.reset(ends[1]);
    }
};

/// Messages on their way into a pipe.
struct Scene {
    Pipe pipe;
    output::Console console{output::Console::Options{}, output::Console::Streams{.answer = pipe.writer.get()}};
    messaging::SinkHandler handler{
        {.take = [this](amqp::Delivery const& delivery) { console.keep_back(delivery.body); },
         .flush = [this] { return console.flush_some(); },
         .unwritten = [this] { return console.kept_back(); },
         .room = [this] { return pollfd{.fd = pipe.writer.get(), .events = POLLOUT, .revents = 0}; },
         .unread = [this] { return console.unread(); }}};
    std::uint64_t taken = 0;
    std::uint64_t settled = 0; ///< all up to this tag have a verdict

    /// The next messages: their bodies are letters from a on.
    void take(int count)
    {
        for (; count > 0; --count) {
            amqp::Delivery delivery;
            delivery.body = std::string(1, static_cast<char>('a' + taken));
            delivery.delivery_tag = ++taken;
            handler.take(std::move(delivery));
        }
    }

    /// What a consumer does in a turn; false: the handler wants no more.
    bool advance()
    {
        std::vector<pollfd> waits;
        handler.add_waits(waits);
        ::poll(waits.data(), waits.size(), 0);
        std::vector<messaging::Verdict> verdicts;
        bool const more = handler.advance(waits, verdicts);
        for (auto const& verdict : verdicts) {
            CHECK(verdict.tag == settled + verdict.messages);
            settled = verdict.tag;
        }
        return more;
    }

    /// All that is in the pipe, as soon as there is something.
    std::string read()
    {
        std::array<char, 100> buffer{};
        auto const deadline = std::chrono::steady_clock::now() + 1min;
        ssize_t size = -1;
        while (size < 0 && std::chrono::steady_clock::now() < deadline) {
            advance();
            size = ::read(pipe.reader.get(), buffer.data(), buffer.size());
        }
        return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
    }
};

} // namespace

TEST_CASE("a reader that leaves after some messages took no others", "[messaging]")
{
    Scene scene;
    scene.take(20);
    std::uint64_t const wanted = GENERATE(1U, 3U, 10U); // as head -n 1 and so on
    for (std::uint64_t i = 0; i < wanted; ++i) {
        CHECK(scene.read() == std::string(1, static_cast<char>('a' + i)));
    }
    scene.pipe.reader.reset();
    CHECK_FALSE(scene.advance());
    CHECK(scene.settled == wanted);
    CHECK_FALSE(scene.handler.busy());
}

TEST_CASE("a reader that stays gets the messages together, after the first ones", "[messaging]")
{
    Scene scene;
    scene.take(15);
    for (char letter = 'a'; letter <= 'j'; ++letter) {
        CHECK(scene.read() == std::string(1, letter));
    }
    CHECK(scene.read() == "klmno");
    scene.take(2);
    CHECK(scene.read() == "pq");
    CHECK(scene.advance());
    CHECK(scene.settled == 17);
    CHECK_FALSE(scene.handler.busy());
}

TEST_CASE("what waits for the reader is not written when its channel is lost, nor in the end", "[messaging]")
{
    Scene scene;
    scene.take(3);
    CHECK(scene.advance());
    CHECK(scene.handler.held() == 2);
    bool const lost = GENERATE(true, false);
    if (lost) {
        scene.handler.forget();
    } else {
        scene.handler.wind_down(base::k_never);
    }
    CHECK(scene.handler.held() == 0);
    CHECK(scene.read() == "a");
    if (lost) {
        scene.settled = 3; // the tags of the next channel
        scene.take(1);
        CHECK(scene.read() == "d");
        CHECK(scene.advance());
        CHECK(scene.settled == 4);
    } else {
        CHECK(scene.advance());
        CHECK(scene.settled == 1);
    }
    CHECK_FALSE(scene.handler.busy());
}

TEST_CASE("what a reader left in its pipe goes back; what it took is acknowledged")
{
    Scene scene;
    scene.take(11);
    for (int i = 0; i < 11; ++i) {
        scene.read();
    }
    CHECK(scene.advance());
    CHECK(scene.settled == 11);
    scene.take(3);
    CHECK(scene.advance());
    CHECK(scene.settled == 11);
    CHECK(scene.handler.busy());
    char one = 0;
    REQUIRE(::read(scene.pipe.reader.get(), &one, 1) == 1);
    CHECK(scene.advance());
    CHECK(scene.settled == 12);
    if (GENERATE(true, false)) {
        CHECK(scene.read() == "mn");
        CHECK(scene.advance());
        CHECK(scene.settled == 14);
    } else {
        scene.pipe.reader.reset();
        CHECK_FALSE(scene.advance());
        CHECK(scene.settled == 12);
    }
    CHECK_FALSE(scene.handler.busy());
}

TEST_CASE("nothing is acknowledged while the reader pauses, however long", "[messaging]")
{
    test::ManualClock clock;
    std::size_t unwritten = 0;
    std::size_t unread = 0;
    messaging::SinkHandler handler({.take = [&](auto const&) { ++unwritten; },
                                    .flush =
                                        [&] {
                                            unread += std::exchange(unwritten, 0);
                                            return true;
                                        },
                                    .unwritten = [&] { return unwritten; },
                                    .unread = [&] { return unread; }},
                                   messaging::Outcome::acknowledge, clock);
    handler.take({});
    std::vector<messaging::Verdict> verdicts;
    for (int hours = 0; hours < 3; ++hours) {
        clock.advance(1h);
        CHECK(handler.advance({}, verdicts));
    }
    CHECK((unread == 1 && verdicts.empty() && handler.busy()));
    unread = 0;
    CHECK(handler.advance({}, verdicts));
    CHECK(verdicts.size() == 1);
}

TEST_CASE("an idle sink ends when nobody reads any more, whatever leads there")
{
    std::array<int, 2> ends{};
    REQUIRE((GENERATE(true, false) ? ::pipe(ends.data()) : ::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data())) == 0);
    base::Fd reader(ends[0]);
    base::Fd const writer(ends[1]);
    messaging::SinkHandler handler(
        {.take = [](auto const&) {},
         .flush = [] { return true; },
         .room = [&] { return pollfd{.fd = writer.get(), .events = POLLOUT, .revents = 0}; }});
    auto const more = [&] {
        std::vector<pollfd> waits;
        handler.add_waits(waits);
        ::poll(waits.data(), waits.size(), 0);
        std::vector<messaging::Verdict> verdicts;
        return handler.advance(waits, verdicts);
    };
    CHECK(more());
    reader.reset();
    CHECK_FALSE(more());
}
