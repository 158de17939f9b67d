#include "cmd/failover/diagnose_page.hpp"

#include "support/catch.hpp"
#include "support/log_samples.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <sstream>

using namespace rmqha;
using test::Logs;

namespace {

/// Paths of the logs differ from run to run, and their sizes do not matter.
logs::Diagnosis sample()
{
    Logs logs;
    logs.add("a@h", 1, "Server startup complete; 4 plugins started.")
        .add("a@h", 2, "queue 'q' in vhost '/': candidate -> leader in term: 2 machine version: 5", "notice")
        .add("a@h", 3.5, "queue 'p' in vhost '/': candidate -> leader in term: 2 machine version: 5", "notice")
        .add("a@h", 100, "node b@h down: connection_closed");
    auto diagnosis = logs.diagnose();
    diagnosis.logs.at(0).path = "a@h.log";
    diagnosis.logs.at(0).bytes = 2048;
    return diagnosis;
}

} // namespace

TEST_CASE("a diagnosis tells what happened, why and what to do")
{
    CHECK(cmd::diagnose_page(sample(), {.layout = {.width = 80}}) ==
          "TIME (UTC)    NODE  TIMES      EVENT\n"
          "2026-01-31\n"
          "12:00:01.000  a@h              serves\n"
          "12:00:02.000  a@h   2 in 1.5s  elected leader of queue \"q\" in vhost \"/\", queue\n"
          "                               \"p\" in vhost \"/\"\n"
          "12:01:40.000  a@h              connection to b@h lost: connection_closed\n"
          "\n"
          "possible  NODE-LOST: b@h was lost, once: its process ended, or the connection\n"
          "          was cut\n"
          "          - 2026-01-31 12:01:40Z b@h: lost by a@h (connection_closed)\n"
          "          → next: to find out which, run this again with the log of b@h as\n"
          "            well\n"
          "\n"
          "incident: 4 events in 1 log of 2.0 KiB, 2026-01-31T12:00:01.000Z to\n"
          "  2026-01-31T12:01:40.000Z\n");
}

TEST_CASE("the latest rows are shown, and how many there are besides")
{
    auto const page = cmd::diagnose_page(sample(), {.layout = {.width = 100}, .rows = 1});
    CHECK_THAT(page, Catch::StartsWith("TIME (UTC)    NODE  TIMES  EVENT\n"
                                       "2026-01-31\n"
                                       "12:01:40.000  a@h          connection to b@h lost: connection_closed\n"
                                       "… and 2 earlier rows (--limit 0 shows all)\n\n"));
    CHECK_THAT(cmd::diagnose_page(sample(), {.layout = {.width = 100}, .rows = 0}), !Catch::Contains("earlier"));
}

TEST_CASE("nothing at all is a line")
{
    Logs logs;
    logs.add("a@h", 1, "accepting AMQP connection");
    auto diagnosis = logs.diagnose();
    diagnosis.logs.at(0).bytes = 100;
    diagnosis.logs.push_back({.path = "b", .node = "b", .problem = logs::LogProblem{base::ExitCode::data, "empty"}});
    CHECK(
        cmd::diagnose_page(diagnosis, {.layout = {.width = 200}}) ==
        "not known: 0 events in 1 log of 100 B, 2026-01-31T12:00:01.000Z to 2026-01-31T12:00:01.000Z; 1 not read\n");
}

TEST_CASE("what a log says cannot drive the terminal")
{
    Logs logs;
    logs.add("a@h", 1, "node 'b\x1b[31m@h' down: \x1b[2Jconnection_closed\x7f");
    auto const page = cmd::diagnose_page(logs.diagnose(), {.layout = {.width = 200}});
    CHECK(page.find('\x1b') == std::string::npos);
    CHECK_THAT(page, Catch::Contains("lost: \\x1b[2Jconnection_closed"));
}

TEST_CASE("a diagnosis in JSON has the same facts")
{
    auto const told = nlohmann::json::parse(cmd::diagnose_json(sample(), 0));
    CHECK(told.at("schema_version") == 1);
    CHECK(told.at("incident") == true);
    CHECK(told.at("earlier_rows") == 0);
    CHECK(told.at("like_events_within_s") == 60);
    CHECK(told.at("logs").at(0) == nlohmann::json{{"path", "a@h.log"},
                                                  {"node", "a@h"},
                                                  {"bytes", 2048},
                                                  {"lines", 4},
                                                  {"first", "2026-01-31T12:00:01.000Z"},
                                                  {"last", "2026-01-31T12:01:40.000Z"},
                                                  {"problem", nullptr}});
    auto const& election = told.at("timeline").at(1);
    CHECK(election.at("event") == "queue-elected");
    CHECK(election.at("times") == 2);
    CHECK(election.at("subject").is_null());
    CHECK(election.at("objects").size() == 2);
    CHECK(election.at("severity") == "info");
    CHECK(told.at("timeline").at(2).at("subject") == "b@h");
    CHECK(told.at("timeline").at(2).at("detail") == "connection_closed");
    auto const& cause = told.at("causes").at(0);
    CHECK(cause.at("code") == "NODE-LOST");
    CHECK(cause.at("certainty") == "possible");
    CHECK(cause.at("nodes") == nlohmann::json{"b@h"});
    CHECK(nlohmann::json::parse(cmd::diagnose_json(sample(), 1)).at("earlier_rows") == 2);

    std::istringstream lines(cmd::diagnose_ndjson(sample(), 2));
    std::vector<std::string> types;
    for (std::string line; std::getline(lines, line);) {
        types.push_back(nlohmann::json::parse(line).at("type"));
    }
    CHECK(types == std::vector<std::string>{"event", "event", "cause"});
}
