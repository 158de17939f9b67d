#include "alerts/hooks.hpp"

#include "base/file.hpp"
#include "support/catch.hpp"
#include "support/fake_context.hpp"
#include "support/temporary_folder.hpp"

#include <algorithm>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

/// Tells them as runs of `monitor check` would, each with half a second, until so many are left.
void tell(std::vector<health::Notice>& untold, std::size_t left)
{
    test::FakeContext context({});
    for (int i = 0; i < 10 && untold.size() > left; ++i) {
        alerts::run_hooks(context, untold, std::chrono::steady_clock::now() + 500ms);
    }
}

health::Notice notice(std::string const& command, int number, std::string const& text)
{
    return {.command = command, .code = "X", .object = std::to_string(number), .text = text};
}

} // namespace

TEST_CASE("notices that make their command hang do not keep its others from being told")
{
    test::TemporaryFolder const folder;
    auto const told = folder / "told";
    auto const command = "read -r line; [ $line = hang ] && exec sleep 60; echo $line >> " + told.string();
    std::vector<health::Notice> untold;
    for (int i = 0; i < 12; ++i) {
        untold.push_back(notice(command, i, i < 8 ? "hang\n" : "well\n"));
    }
    tell(untold, 8);
    CHECK(base::read_file(told) == "well\nwell\nwell\nwell\n");
}

TEST_CASE("a command that hangs does not keep one from being told that has failed before")
{
    test::TemporaryFolder const folder;
    auto const told = folder / "told";
    std::vector<health::Notice> untold;
    for (int i = 0; i < 8; ++i) {
        untold.push_back(notice("exec sleep 60", i, "x\n"));
    }
    untold.push_back(notice("cat >> " + told.string(), 9, "well\n"));
    untold.back().tries = 10;
    tell(untold, 8);
    CHECK(base::read_file(told) == "well\n");
}

TEST_CASE("what is critical is told before the rest, however long that has waited")
{
    test::TemporaryFolder const folder;
    auto const told = folder / "told";
    auto const command = "read -r line; [ $line = critical ] || exec sleep 60; echo $line >> " + told.string();
    std::vector<health::Notice> untold;
    for (int i = 0; i < 100; ++i) {
        untold.push_back(notice(command, i, "small\n"));
        untold.back().severity = health::Severity::warning;
    }
    untold.push_back(notice(command, 100, "critical\n"));
    untold.back().severity = health::Severity::critical;
    untold.back().tries = 1;
    tell(untold, 100);
    CHECK(base::read_file(told) == "critical\n");
}

TEST_CASE("queues of one cause go to one run of the command, each by its name")
{
    test::TemporaryFolder const folder;
    auto const told = folder / "told";
    std::vector<health::Notice> untold;
    for (int i = 0; i < 2'900; ++i) {
        untold.push_back(notice("cat >> " + told.string(), i, "{\"status\":\"firing\"}\n"));
        untold.back().together = "firing X r1";
    }
    test::FakeContext context({});
    alerts::run_hooks(context, untold, base::k_never);
    CHECK(untold.empty());
    auto const text = base::read_file(told).value_or("");
    CHECK_THAT(text, Catch::StartsWith(R"({"status":"firing","count":2900,"objects":["0","1",)"));
    CHECK(std::count(text.begin(), text.end(), '\n') == 1);
}
