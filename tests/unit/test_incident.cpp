#include "incident/log_files.hpp"
#include "incident/present.hpp"
#include "support/catch.hpp"
#include "support/log_samples.hpp"

#include <fmt/format.h>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

constexpr double k_day = 86400;

/// The names of the files chosen at 12:00, and "+" if they reach back.
std::string chosen(std::uint64_t current_size, incident::LogExtent const& extent)
{
    auto const choice = incident::choice_of({{"/l/a.log.2.gz", test::log_time(-2 * k_day), 10},
                                             {"/l/a.log", test::log_time(0), current_size},
                                             {"/l/a.log.3.xz", test::log_time(-3 * k_day), 10},
                                             {"/l/a.log-20260130", test::log_time(-1.5 * k_day), 100},
                                             {"/l/a.log.bak", test::log_time(0), 100},
                                             {"/l/b.log", test::log_time(0), 100}},
                                            "/l//a.log", extent, test::log_time(0));
    std::string names = choice.reaches_back ? "+" : "";
    for (auto const& [path, most] : choice.files) {
        names += " " + path.substr(3) + (most == UINT64_MAX ? "" : fmt::format(":{}", most));
    }
    return names;
}

logs::Diagnosis with_present(logs::Diagnosis diagnosis, std::vector<incident::Present> const& nodes)
{
    incident::add_present(diagnosis, nodes, test::log_time(1000));
    return diagnosis;
}

logs::Diagnosis of_log_and_output(std::string const& log, std::string const& output)
{
    auto const once = [](std::string const& text) {
        return [rest = text](base::TimePoint /*deadline*/, base::Stop const& /*stop*/) mutable {
            return std::exchange(rest, {});
        };
    };
    base::Stop const stop;
    return logs::diagnose({{.path = "log", .node = "a@h", .fetch = once(log)},
                           {.path = "out", .node = "a@h", .extra = true, .fetch = once(output), .is_output = true}},
                          {}, {.stop = stop});
}

} // namespace

TEST_CASE("rotated logs are read as far as the time or the size needs them")
{
    CHECK(chosen(100, {}) == " a.log");
    CHECK(chosen(0, {}) == " a.log-20260130");
    CHECK(chosen(0, {.since = test::log_time(-60)}) == "+");
    CHECK(chosen(100, {.since = test::log_time(-1.7 * k_day)}) == "+ a.log-20260130 a.log");
    CHECK(chosen(100, {.since = test::log_time(-9 * k_day)}) == " a.log.2.gz a.log-20260130 a.log");
    CHECK(chosen(100, {.bytes = 150}) == " a.log-20260130:50 a.log:150");
    CHECK(chosen(100, {.since = test::log_time(-60), .bytes = 50}) == " a.log:50");
}

TEST_CASE("beside a log, the output counts only for why a boot has failed, and once")
{
    auto const start = test::log_line(1, "notice", "Logging: configured log handlers are now ACTIVE") +
                       test::log_line(2, "info", " Starting RabbitMQ 4.2.5 on Erlang 27") +
                       test::log_line(3, "info", "Server startup complete; 0 plugins started.");
    CHECK_FALSE(of_log_and_output(start, start).incident());

    auto const failure = test::log_line(100, "error", "Error during startup: {error,reason}");
    CHECK(test::codes_of(of_log_and_output(start, start + failure)) == std::vector<std::string>{"BOOT-FAILED"});
    CHECK(of_log_and_output(start + failure, failure).timeline.back().times == 1);
    CHECK_FALSE(of_log_and_output(start, "2025" + failure.substr(4)).incident());
}

TEST_CASE("no incident needs nodes that are known to serve")
{
    auto const quiet = test::Logs().add("a@h", 1, "accepting AMQP connection").diagnose();
    auto const serving = with_present(quiet, {{.node = "a@h", .serves = true}});
    CHECK((!serving.incident() && serving.is_complete()));
    auto const unknown = with_present(quiet, {{.node = "a@h", .gap = "no route"}});
    CHECK((!unknown.incident() && !unknown.is_complete()));
    CHECK(with_present(quiet, {{.node = "a@h"}}).incident());
    CHECK_FALSE(with_present(quiet, {{.node = "elsewhere@h"}}).incident());

    runner::Supervision const looping{
        .supervisor = "systemd", .state = "activating", .restarts = 2, .backing_off = true};
    auto const down = with_present(quiet, {{.node = "a@h", .status = {.supervision = looping}}}).causes.at(0);
    CHECK(down.summary == "a@h has exited, and systemd restarts it");
    CHECK(down.evidence.at(0) == "systemd: activating; restarted 2 times");
}

TEST_CASE("a cause is certain only if the present agrees")
{
    auto const refused =
        test::Logs()
            .add("b@h", 1, "** Connection attempt from node 'a@h' rejected. Invalid challenge reply. **", "error")
            .diagnose();
    auto const with_cookie_of_b = [&](std::string const& cookie) {
        return with_present(refused, {{.node = "a@h", .serves = true, .cookie = "x"},
                                      {.node = "b@h", .serves = true, .cookie = cookie},
                                      {.node = "c@h", .serves = true, .cookie = "x"}})
            .causes.at(0);
    };
    CHECK(with_cookie_of_b("y").summary == "b@h has a different Erlang cookie from a@h");
    CHECK(with_cookie_of_b("y").certainty == logs::Certainty::certain);
    CHECK(with_cookie_of_b("x").evidence.back() == "their cookie files are the same now");

    logs::Diagnosis const died{.causes = {{.code = "NODE-DIED", .first = test::log_time(500), .nodes = {"a@h"}}}};
    auto const certainty_after = [&](std::chrono::seconds uptime) {
        return with_present(died, {{.node = "a@h", .status = {.uptime = uptime}, .serves = true}})
            .causes.at(0)
            .certainty;
    };
    CHECK(certainty_after(490s) == logs::Certainty::certain);
    CHECK(certainty_after(900s) == logs::Certainty::possible);
}
