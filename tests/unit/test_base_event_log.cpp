#include "base/error.hpp"
#include "base/event_log.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <thread>
#include <vector>

using namespace rmqha;
using base::History;

namespace {

std::vector<std::string> lines_of(History const& history)
{
    std::vector<std::string> lines;
    history.read([&](std::string_view line) { lines.emplace_back(line); });
    return lines;
}

} // namespace

TEST_CASE("a history keeps lines in their order, from nothing on", "[failover]")
{
    test::TemporaryFolder const folder;
    History const history(folder / "new" / "events");
    CHECK(lines_of(history).empty());
    history.append("one");
    history.append("two");
    CHECK(lines_of(history) == std::vector<std::string>{"one", "two"});
}

TEST_CASE("a history is bounded, and forgets the oldest", "[failover]")
{
    test::TemporaryFolder const folder;
    History const history(folder / "events", 100);
    for (int i = 0; i < 100; ++i) {
        history.append(fmt::format("line {:03}", i));
    }
    auto const lines = lines_of(history);
    CHECK(lines.size() < 24);
    CHECK(lines.size() > 10);
    CHECK(lines.back() == "line 099");
    CHECK(std::ranges::is_sorted(lines));
}

TEST_CASE("a history begun anew may be written by whoever might write the one before", "[failover]")
{
    test::TemporaryFolder const folder;
    History const history(folder / "events", 10);
    history.append("line one");
    auto const shared = std::filesystem::perms(0660);
    std::filesystem::permissions(folder / "events", shared);
    history.append("line two");
    CHECK(std::filesystem::exists(folder / "events.1"));
    CHECK(std::filesystem::status(folder / "events").permissions() == shared);
}

TEST_CASE("a line that was cut short spoils no other", "[failover]")
{
    test::TemporaryFolder const folder;
    History const history(folder / "events");
    history.append("one");
    std::ofstream(folder / "events", std::ios::app) << "half a li";
    history.append("two");
    CHECK(lines_of(history) == std::vector<std::string>{"one", "half a li", "two"});
}

TEST_CASE("several write one history at once, each line whole", "[failover]")
{
    test::TemporaryFolder const folder;
    {
        std::vector<std::jthread> writers;
        for (int writer = 0; writer < 4; ++writer) {
            writers.emplace_back([&folder, writer] {
                History const history(folder / "events");
                for (int i = 0; i < 50;) {
                    try {
                        history.append(fmt::format("{} {:.<100}", writer, i));
                        ++i;
                    } catch (base::Error const& error) { // who has the lock was held up itself
                        if (error.code() != base::ExitCode::timeout) {
                            throw;
                        }
                    }
                }
            });
        }
    }
    auto const lines = lines_of(History(folder / "events"));
    CHECK(lines.size() == 200);
    CHECK(std::ranges::all_of(lines, [](auto const& line) { return line.size() == 102; }));
}
