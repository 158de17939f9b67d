#include "base/file.hpp"
#include "base/process.hpp"
#include "base/stop.hpp"
#include "bundle/archive.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

using namespace rmqha;

TEST_CASE("the log of a node with a long name is found in a bundle, also after tar has packed it again")
{
    // Around the lengths at which ustar's field is full, and at which a pax record needs another digit.
    auto const node = "rabbit@" + std::string(GENERATE(as<std::size_t>(), 1, 72, 73, 83, 84, 85, 200), 'h');
    test::TemporaryFolder const folder;
    base::write_file(folder.path() / "ours.tgz", bundle::archive_of("b", {{"logs/" + node + ".log", "a line\n"}}, {}));
    base::Stop const stop;
    auto const* const script = R"(tar xf ours.tgz && ls b/logs && tar cf gnu.tar --format=gnu b)";
    CHECK(base::run({.argv = {"sh", "-c", script}, .folder = folder.path()}, base::k_never, stop).output ==
          node + ".log\n");
    for (auto const* const archive : {"ours.tgz", "gnu.tar"}) {
        auto const logs = bundle::logs_in(folder.path() / archive, base::Stop()).value();
        REQUIRE(logs.size() == 1);
        CHECK(logs.front().node == node);
        CHECK(logs.front().fetch(base::k_never, stop) == "a line\n");
    }
}

TEST_CASE("a log whose name version 0.3.0 has cut is still read")
{
    test::TemporaryFolder const folder;
    auto const* const script =
        R"(n=logs/rabbit@$(printf %088d 0) && mkdir logs && echo line >$n && tar cf cut.tar --format=ustar $n)";
    REQUIRE(base::run({.argv = {"sh", "-c", script}, .folder = folder.path()}, base::k_never, base::Stop()).status ==
            0);
    CHECK(bundle::logs_in(folder.path() / "cut.tar", base::Stop()).value().at(0).node ==
          "rabbit@" + std::string(88, '0'));
}
