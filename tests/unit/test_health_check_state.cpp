#include "base/error.hpp"
#include "base/file.hpp"
#include "health/check_state_file.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"
#include "support/temporary_folder.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <thread>

using namespace rmqha;
using namespace rmqha::health;
using namespace std::chrono_literals;

namespace {

Finding finding(std::string const& code, Severity severity, Object const& object = Object::of_node("r1"))
{
    return {code, severity, object, "seen", "do something", code};
}

Finding not_asked(std::string const& code, std::vector<std::string> also = {})
{
    auto result = finding(code, Severity::unknown, "queues");
    result.also = std::move(also);
    return result;
}

/// A check that runs once a minute.
class Runs {
public:
    explicit Runs(int wanted, CheckState state = {}) : m_state(std::move(state))
    {
        m_options.runs = wanted;
        m_options.codes = {"NODE-DOWN", "QUEUE-DOWN", "QUEUE-BACKLOG"};
    }

    Judgement next(std::vector<Finding> const& findings)
    {
        m_options.now = std::chrono::system_clock::time_point(1'000'000s + std::chrono::minutes(m_count++));
        // Through the file's text, as between two processes.
        auto states = parse_check_states(to_text({{"c", m_state}}, m_options.now));
        REQUIRE(states);
        if (m_count > 1) {
            m_state = states->at("c");
        }
        return judge(m_state, findings, m_options);
    }

    JudgeOptions& options() { return m_options; }
    CheckState const& state() const { return m_state; }

private:
    CheckState m_state;
    JudgeOptions m_options;
    int m_count = 0;
};

Severity state_after(Judgement const& judgement)
{
    auto worst = Severity::ok;
    for (auto const& one : judgement.counting) {
        worst = one.severity == Severity::skipped ? worst : std::max(worst, one.severity);
    }
    return worst;
}

} // namespace

TEST_CASE("a problem counts when it was seen as often in a row as wanted, and is gone at once")
{
    Runs runs(3);
    auto const down = finding("NODE-DOWN", Severity::critical);
    CHECK_FALSE(runs.next({}).changed);
    auto judgement = runs.next({down});
    CHECK(judgement.counting.empty());
    REQUIRE(judgement.pending.size() == 1);
    CHECK(judgement.pending.front().runs == 1);
    CHECK_FALSE(judgement.changed);
    CHECK(runs.next({down}).counting.empty());
    judgement = runs.next({down});
    CHECK(state_after(judgement) == Severity::critical);
    CHECK(judgement.changed);
    CHECK(judgement.begun.size() == 1);
    judgement = runs.next({down});
    CHECK_FALSE(judgement.changed);
    CHECK(judgement.begun.empty());
    judgement = runs.next({});
    CHECK(judgement.counting.empty());
    CHECK(judgement.changed);
    REQUIRE(judgement.gone.size() == 1);
    CHECK(judgement.gone.front().object == "r1");
    CHECK(judgement.gone.front().since == std::chrono::system_clock::time_point(1'000'060s));
}

TEST_CASE("a run without the problem starts the count anew, and nothing is gone that never counted")
{
    Runs runs(2);
    auto const down = finding("NODE-DOWN", Severity::critical);
    for (int i = 0; i < 3; ++i) {
        CHECK(runs.next({down}).counting.empty());
        auto const without = runs.next({});
        CHECK(without.gone.empty());
        CHECK_FALSE(without.changed);
    }
}

TEST_CASE("a problem is critical once all wanted runs saw it critical, till then a warning")
{
    Runs runs(2);
    auto const warning = finding("QUEUE-BACKLOG", Severity::warning);
    auto const critical = finding("QUEUE-BACKLOG", Severity::critical);
    runs.next({warning});
    CHECK(state_after(runs.next({critical})) == Severity::warning);
    auto const worse = runs.next({critical});
    CHECK(state_after(worse) == Severity::critical);
    CHECK(worse.changed);
    auto const better = runs.next({warning});
    CHECK(state_after(better) == Severity::warning);
    CHECK(better.changed);
}

TEST_CASE("objects are counted apart")
{
    Runs runs(2);
    runs.next({finding("NODE-DOWN", Severity::critical, Object::of_node("r1"))});
    auto const judgement =
        runs.next({finding("NODE-DOWN", Severity::critical, Object::of_node("r1")),
                   finding("NODE-DOWN", Severity::critical, Object::of_node("r2"))});
    REQUIRE(judgement.counting.size() == 1);
    CHECK(judgement.counting.front().object == "r1");
    CHECK(judgement.pending.size() == 1);
}

TEST_CASE("a problem that could not be looked for stays as it was")
{
    Runs runs(1);
    runs.next({finding("QUEUE-DOWN", Severity::critical, "queue \"q\"")});
    auto const blind = runs.next({not_asked("QUEUE-BACKLOG", {"QUEUE-DOWN"})});
    CHECK(state_after(blind) == Severity::critical);
    CHECK(blind.gone.empty());
    CHECK_THAT(blind.counting.front().evidence, Catch::Contains("could not be checked since"));
    auto const seen = runs.next({});
    CHECK(seen.counting.empty());
    CHECK(seen.gone.size() == 2);
}

TEST_CASE("a backlog stays as it was while its node is down, and says when that was")
{
    auto snapshot = test::healthy_snapshot();
    snapshot.queues->front().messages.reset();
    auto const backlog = finding("QUEUE-BACKLOG", Severity::warning, queue_object(snapshot.queues->front()));
    Runs runs(1);
    runs.next({backlog});
    runs.options().out_of_sight = OutOfSight(snapshot);
    for (int run = 0; run < 2; ++run) {
        auto const blind = runs.next({});
        CHECK(blind.gone.empty());
        REQUIRE(blind.counting.size() == 1);
        CHECK_THAT(blind.counting.front().evidence, Catch::Contains("last seen at 1970-01-12T13:46:40.000Z"));
    }
    runs.options().out_of_sight = {};
    CHECK(runs.next({}).gone.size() == 1);
}

TEST_CASE("a problem is over although another node could not be asked")
{
    Runs runs(1);
    runs.next({finding("NODE-DOWN", Severity::critical, Object::of_node("r2"))});
    auto silent = finding("NODE-DOWN", Severity::unknown, Object::of_node("r3"));
    silent.nodes = {"r3"};
    auto const judgement = runs.next({silent});
    REQUIRE(judgement.counting.size() == 1);
    CHECK(judgement.counting.front().object == "r3");
    CHECK(judgement.gone.size() == 1);
}

TEST_CASE("what could not be asked counts at once while no run has ever known it, else as often as wanted")
{
    Runs runs(3);
    auto const blind = not_asked("QUEUE-DOWN");
    for (int i = 0; i < 3; ++i) {
        CHECK(state_after(runs.next({blind})) == Severity::unknown);
    }
    CHECK(runs.next({}).counting.empty());
    CHECK(runs.next({blind}).counting.empty());
    CHECK(runs.next({blind}).counting.empty());
    CHECK(state_after(runs.next({blind})) == Severity::unknown);

    Runs first(3);
    auto unreachable = finding("UNREACHABLE", Severity::critical, "cluster");
    unreachable.also = {"NODE-DOWN", "QUEUE-DOWN"};
    CHECK(state_after(first.next({unreachable})) == Severity::unknown);
    CHECK(state_after(first.next({unreachable})) == Severity::unknown);
    CHECK(state_after(first.next({unreachable})) == Severity::critical);
}

TEST_CASE("a known problem stays as bad as it was, and as often seen, when its object could not be asked")
{
    Runs runs(3);
    auto const critical = finding("QUEUE-BACKLOG", Severity::critical);
    for (int i = 0; i < 3; ++i) {
        runs.next({critical});
    }
    auto const blind = runs.next({finding("QUEUE-BACKLOG", Severity::unknown)});
    CHECK(state_after(blind) == Severity::critical);
    CHECK(blind.counting.size() == 2); // and why it could not be asked
    CHECK_FALSE(blind.changed);
    auto const again = runs.next({critical});
    CHECK(state_after(again) == Severity::critical);
    CHECK_FALSE(again.changed);
}

TEST_CASE("queues that this user was never shown leave none of the others open")
{
    Runs runs(1);
    auto hidden = not_asked("QUEUE-DOWN", {"QUEUE-BACKLOG"});
    hidden.partial = true;
    runs.next({hidden, finding("QUEUE-BACKLOG", Severity::critical)});
    auto const better = runs.next({hidden});
    CHECK(better.gone.size() == 1);
    CHECK(state_after(better) == Severity::unknown);
}

TEST_CASE("a check that could not be done counts at once, whatever earlier runs saw")
{
    Runs runs(3);
    runs.options().codes.insert("NOT-CHECKED");
    runs.next({});
    auto refused = finding("NOT-CHECKED", Severity::unknown, "rmqha");
    refused.also = {"NODE-DOWN"};
    CHECK(state_after(runs.next({refused})) == Severity::unknown);
}

TEST_CASE("a run leaves alone what it did not look for")
{
    Runs runs(1);
    runs.next({finding("QUEUE-DOWN", Severity::critical)});
    auto const all = runs.options().codes;
    runs.options().codes = {"NODE-DOWN"};
    auto const nodes_only = runs.next({});
    CHECK(nodes_only.counting.empty());
    CHECK_FALSE(nodes_only.changed);
    runs.options().codes = all;
    CHECK_FALSE(runs.next({finding("QUEUE-DOWN", Severity::critical)}).changed);
}

TEST_CASE("what was skipped is told and never counted")
{
    Runs runs(3);
    auto const judgement = runs.next({finding("NODE-DOWN", Severity::skipped)});
    CHECK(judgement.counting.size() == 1);
    CHECK_FALSE(judgement.changed);
    CHECK(judgement.pending.empty());
}

TEST_CASE("an object whose name is not UTF-8 is the same in the next run")
{
    Runs runs(2);
    auto const odd = finding("QUEUE-DOWN", Severity::critical, "queue \"\xff\xfe\"");
    runs.next({odd});
    CHECK(state_after(runs.next({odd})) == Severity::critical);
}

TEST_CASE("a damaged state is told from an empty one")
{
    CHECK(parse_check_states(to_text({}, {}))->empty());
    for (auto const* text :
         {"", "{", "[]", "null", R"({"schema_version":2,"clusters":{}})", R"({"schema_version":1})",
          R"({"schema_version":1,"clusters":{"c":{}}})", R"({"schema_version":1,"clusters":{"c":[1]}})",
          R"({"schema_version":1,"clusters":{"c":{"updated_ms":"x","problems":[]}}})",
          R"({"schema_version":1,"clusters":{"c":{"updated_ms":1e300,"uptimes_ms":{},"problems":[]}}})",
          R"({"schema_version":1,"clusters":{"c":{"updated_ms":1,"uptimes_ms":{"r1":"x"},"problems":[]}}})",
          R"({"schema_version":1,"clusters":{"c":{"updated_ms":1,"uptimes_ms":{},"problems":[{"code":"A"}]}}})",
          "\xff\xfe"}) {
        CAPTURE(text);
        CHECK_FALSE(parse_check_states(text));
    }
    auto const huge = parse_check_states(
        R"({"schema_version":1,"clusters":{"c":{"updated_ms":18446744073709551615,"uptimes_ms":{"r1":-1},"problems":[{"code":"A","object":"o",
            "runs":9223372036854775807,"critical_runs":-5,"since_ms":-1,"counted_as":"?","evidence":"","remedy":""}]}}})");
    REQUIRE(huge);
    auto state = huge->at("c");
    CHECK(state.problems.at({"A", "o"}).critical_runs == 0);
    JudgeOptions options{.runs = 1, .codes = {"A"}};
    CHECK(judge(state, {finding("A", Severity::warning, "o")}, options).counting.size() == 1);
}

TEST_CASE("NODE-RESTARTED: a node up for less than when last seen, told once and at once")
{
    auto snapshot = test::healthy_snapshot();
    CheckState state;
    CHECK(restarts_of(state, snapshot).empty());
    snapshot.nodes[0].uptime.reset(); // down
    snapshot.nodes[1].uptime = std::chrono::hours(4);
    CHECK(restarts_of(state, snapshot).empty());
    snapshot.nodes[0].uptime = 30s;
    auto const restarts = restarts_of(state, snapshot);
    REQUIRE(restarts.size() == 1);
    CHECK(restarts.front().object == "r1@h1");
    CHECK(restarts.front().severity == Severity::warning);
    CHECK(restarts.front().evidence == "up for 30.0s; an earlier run saw it up for 3h");
    CHECK(restarts_of(state, snapshot).empty());
    snapshot.nodes[0].uptime = 25s; // told by a check that ran beside this one
    CHECK(restarts_of(state, snapshot).empty());

    state.updated = snapshot.taken;
    snapshot.taken += 5min;
    snapshot.nodes[0].uptime = 4min;
    auto const between = restarts_of(state, snapshot);
    REQUIRE(between.size() == 1);
    CHECK(between.front().evidence == "up for only 4m, though it was already up in a run 5m ago");

    Runs runs(3);
    runs.options().codes.insert("NODE-RESTARTED");
    CHECK(state_after(runs.next(restarts)) == Severity::warning);
    CHECK(runs.next({}).gone.size() == 1);

    auto const kept = parse_check_states(to_text({{"c", state}}, {}));
    REQUIRE(kept);
    CHECK(kept->at("c").uptimes == state.uptimes);
}

TEST_CASE("runs remember since when mirrors have been unsynchronised, until they are not")
{
    Runs runs(3);
    runs.options().codes = {"MIRROR-UNSYNCED", "QUEUE-DOWN"};
    auto const behind = finding("MIRROR-UNSYNCED", Severity::warning, "queue \"q\"");
    CHECK(unsynced_since(runs.state()).empty());
    runs.next({behind, finding("QUEUE-DOWN", Severity::critical)});
    runs.next({behind});
    CHECK(unsynced_since(runs.state()) ==
          UnsyncedSince{{"queue \"q\"", std::chrono::system_clock::time_point(1'000'000s)}});
    runs.next({});
    CHECK(unsynced_since(runs.state()).empty());
}

TEST_CASE("a state file tells since when mirrors have been unsynchronised; one of no use tells nothing")
{
    test::TemporaryFolder const folder;
    auto const path = folder / "check.json";
    JudgeOptions const options{.runs = 1, .codes = {"MIRROR-UNSYNCED"}, .now = std::chrono::system_clock::now()};
    CHECK(unsynced_since(CheckStateFile(path).recall("c")).empty());
    CheckStateFile(path).judge("c", {finding("MIRROR-UNSYNCED", Severity::warning, "q")}, nullptr, options,
                               std::chrono::steady_clock::now() + 10s);
    CHECK(unsynced_since(CheckStateFile(path).recall("c")).contains("q"));
    CHECK(unsynced_since(CheckStateFile(path).recall("other")).empty());
    CHECK(unsynced_since(CheckStateFile("/dev/null").recall("c")).empty());
    base::write_file(path, "{ not json");
    CHECK(unsynced_since(CheckStateFile(path).recall("c")).empty());
}

TEST_CASE("a state file keeps the names of nodes, also while nobody tells them")
{
    test::TemporaryFolder const folder;
    CheckStateFile file(folder / "check.json");
    JudgeOptions const options{.runs = 1, .codes = {"NODE-DOWN"}, .now = std::chrono::system_clock::now()};
    auto const deadline = std::chrono::steady_clock::now() + 10s;
    auto snapshot = test::healthy_snapshot();
    file.judge("c", {}, &snapshot, options, deadline);
    snapshot.nodes[1].name.clear();
    snapshot.nodes[2].name = "new@h3";
    file.judge("c", {}, &snapshot, options, deadline);
    file.judge("c", {}, nullptr, options, deadline);
    CHECK(file.recall("c").names ==
          std::map<std::string, std::string>{{"h1:5672", "r1@h1"}, {"h2:5672", "r2@h2"}, {"h3:5672", "new@h3"}});
}

TEST_CASE("a state file without names, as older versions wrote it, is none that is damaged")
{
    auto const states = parse_check_states(
        R"({"schema_version":1,"clusters":{"c":{"updated_ms":1000,"uptimes_ms":{},"problems":[],"untold":[]}}})");
    REQUIRE(states);
    CHECK(states->at("c").names.empty());
}

TEST_CASE("runs go on where they were when a node is added or removed, and leave those for something else alone")
{
    test::TemporaryFolder const folder;
    CheckStateFile file(folder / "check.json");
    JudgeOptions options{.runs = 1, .codes = {"NODE-DOWN"}, .now = std::chrono::system_clock::now()};
    auto const soon = std::chrono::steady_clock::now() + 10s;
    auto const run = [&](char const* cluster, std::vector<Finding> const& findings) {
        options.now += 1min;
        return file.judge(cluster, findings, nullptr, options, soon);
    };
    auto const down = finding("NODE-DOWN", Severity::critical);
    run("b:1 old:1 all", {});
    run("a:1 b:1 c:1 all", {down});
    run("a:1 b:1 queues", {});
    run("x:1 y:1 all", {});
    for (auto const* const cluster : {"a:1 b:1 all", "a:1 b:1 c:1 d:1 all", "c:1 all"}) {
        CAPTURE(cluster);
        CHECK(file.recall(cluster).problems.size() == 1);
    }
    for (auto const* const cluster : {"a:1 b:1 c:1 nodes", "a:11 all", "d:1 all:1 all", "all"}) {
        CAPTURE(cluster);
        CHECK(file.recall(cluster).problems.empty());
    }
    CHECK_FALSE(run("a:1 b:1 all", {down}).changed);
    CHECK(run("a:1 b:1 all", {}).gone.size() == 1);
    CHECK(file.recall("a:1 b:1 c:1 all").problems.size() == 1); // who still asks all of them goes on, too
}

TEST_CASE("a cluster nobody checked for a month is forgotten")
{
    std::chrono::system_clock::time_point const now(std::chrono::hours(24 * 100));
    CheckStates states;
    states["old"].updated = now - std::chrono::hours(24 * 31);
    states["new"].updated = now - std::chrono::hours(24);
    auto const kept = parse_check_states(to_text(states, now));
    REQUIRE(kept);
    CHECK(kept->size() == 1);
    CHECK(kept->contains("new"));
}

TEST_CASE("the state file counts every run of several processes at once, apart for each cluster")
{
    test::TemporaryFolder const folder;
    auto const path = folder / "check.json";
    JudgeOptions options{.runs = 40, .codes = {"NODE-DOWN"}, .now = std::chrono::system_clock::now()};
    auto const deadline = std::chrono::steady_clock::now() + 1min;
    std::vector<std::thread> threads;
    for (int t = 0; t < 4; ++t) {
        threads.emplace_back([&, t] {
            for (int i = 0; i < 10; ++i) {
                CheckStateFile(path).judge("shared", {finding("NODE-DOWN", Severity::critical)}, nullptr, options,
                                           deadline);
                CheckStateFile(path).judge(std::to_string(t), {}, nullptr, options, deadline);
            }
        });
    }
    for (auto& thread : threads) {
        thread.join();
    }
    auto const states = parse_check_states(base::read_file(path).value());
    REQUIRE(states);
    CHECK(states->size() == 5);
    CHECK(states->at("shared").problems.at({"NODE-DOWN", "r1"}).runs == 40);
    struct stat info {};
    REQUIRE(::stat(path.c_str(), &info) == 0);
    CHECK((info.st_mode & 0777U) == 0600);
}

TEST_CASE("a state file stays open to those it was open to, whoever writes it")
{
    test::TemporaryFolder const folder;
    auto const path = folder / "check.json";
    JudgeOptions const options{.runs = 1, .codes = {}, .now = std::chrono::system_clock::now()};
    auto const soon = std::chrono::steady_clock::now() + 10s;
    CheckStateFile file(path);
    file.judge("c", {}, nullptr, options, soon);
    auto const shared = std::filesystem::perms(0660);
    std::filesystem::permissions(path, shared);
    file.judge("c", {}, nullptr, options, soon);
    CHECK(std::filesystem::status(path).permissions() == shared);
    file.keep_untold("c", {}, soon);
    CHECK(std::filesystem::status(path).permissions() == shared);
}

TEST_CASE("a check that is not about restarts leaves them to the next that is")
{
    test::TemporaryFolder const folder;
    CheckStateFile file(folder / "check.json");
    auto snapshot = test::healthy_snapshot();
    auto const soon = std::chrono::steady_clock::now() + 10s;
    auto const run = [&](char const* code) {
        JudgeOptions const options{.runs = 1, .codes = {code}, .now = std::chrono::system_clock::now()};
        return file.judge("c", {}, &snapshot, options, soon).counting.size();
    };
    CHECK(run("NODE-RESTARTED") == 0);
    snapshot.nodes[0].uptime = 30s;
    CHECK(run("MEMORY-HIGH") == 0);
    CHECK(run("NODE-RESTARTED") == 1);
    CHECK(run("NODE-RESTARTED") == 0);
}

TEST_CASE("what commands have not taken is left to the next run of the same check")
{
    test::TemporaryFolder const folder;
    auto const path = folder / "check.json";
    JudgeOptions const options{.runs = 1, .codes = {"NODE-DOWN"}, .now = std::chrono::system_clock::now()};
    auto const soon = std::chrono::steady_clock::now() + 10s;
    auto const untold = [&](char const* cluster) {
        return CheckStateFile(path).judge(cluster, {}, nullptr, options, soon).untold;
    };
    CHECK(untold("c").empty());
    CheckStateFile(path).keep_untold("c", {{"page", "NODE-DOWN", "r1", "{}\n", 0, {}, Severity::critical}}, soon);
    CHECK(untold("other").empty());
    for (int run = 0; run < 2; ++run) {
        auto const left = untold("c");
        REQUIRE(left.size() == 1);
        CHECK(left.front().command == "page");
        CHECK(left.front().code == "NODE-DOWN");
        CHECK(left.front().object == "r1");
        CHECK(left.front().text == "{}\n");
        CHECK(left.front().severity == Severity::critical);
    }
    CheckStateFile(path).keep_untold("c", {}, soon);
    CHECK(untold("c").empty());
}

TEST_CASE("a damaged state file is told of and begun anew; one that cannot be used is an error")
{
    test::TemporaryFolder const folder;
    auto const path = folder / "check.json";
    base::write_file(path, "{ not json");
    JudgeOptions const options{.runs = 1, .codes = {"NODE-DOWN"}, .now = std::chrono::system_clock::now()};
    auto const soon = std::chrono::steady_clock::now() + 10s;
    CheckStateFile file(path);
    CHECK(file.judge("c", {finding("NODE-DOWN", Severity::critical)}, nullptr, options, soon).counting.size() == 1);
    REQUIRE(file.notes().size() == 1);
    CHECK_THAT(file.notes().front(), Catch::Contains("is damaged: the results of earlier runs are lost"));
    CheckStateFile again(path);
    CHECK_FALSE(again.judge("c", {finding("NODE-DOWN", Severity::critical)}, nullptr, options, soon).changed);
    CHECK(again.notes().empty());

    std::filesystem::create_directory(folder / "folder");
    CHECK_THROWS_WITH(CheckStateFile(folder / "folder").judge("c", {}, nullptr, options, soon),
                      Catch::Contains("not a regular file"));
    CHECK_THROWS_WITH(CheckStateFile("/dev/null").judge("c", {}, nullptr, options, soon),
                      Catch::Contains("not a regular file"));
}

TEST_CASE("a file that holds something else is left as it is")
{
    test::TemporaryFolder const folder;
    auto const path = folder / "check.json";
    JudgeOptions const options{.runs = 1, .codes = {}, .now = std::chrono::system_clock::now()};
    auto const soon = std::chrono::steady_clock::now() + 10s;
    for (std::string const text : {"[output]\nformat = \"json\"\n", "{\"name\": \"shop\"}", "[1]",
                                   "{\"schema_version\":1,\"time\":\"x\"}\n{\"schema_version\":1,\"time\":\"y\"}\n"}) {
        base::write_file(path, text);
        CHECK_THROWS_WITH(CheckStateFile(path).judge("c", {}, nullptr, options, soon),
                          Catch::Contains("not a state file of rmqha"));
        CHECK(base::read_file(path) == text);
    }
    for (std::string const& text :
         {std::string(), std::string(100, '\0'), std::string("{\n \"schema_version\": 1,\n \"clu")}) {
        base::write_file(path, text);
        CHECK_NOTHROW(CheckStateFile(path).judge("c", {}, nullptr, options, soon));
    }
}

TEST_CASE("a state file that somebody else holds is waited for until the deadline")
{
    test::TemporaryFolder const folder;
    base::FileLock const held((folder / "check.json.lock"));
    JudgeOptions const options{.runs = 1, .codes = {}, .now = std::chrono::system_clock::now()};
    try {
        CheckStateFile(folder / "check.json").judge("c", {}, nullptr, options, std::chrono::steady_clock::now() + 20ms);
        FAIL("did not notice");
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::timeout);
        CHECK_THAT(error.what(), Catch::Contains("another process holds it"));
    }
}
