#include "logs/wrapping.hpp"
#include "support/catch.hpp"
#include "support/log_samples.hpp"

#include <fmt/format.h>

using namespace rmqha;
using logs::unwrap;
using logs::Wrapped;

namespace {

constexpr auto* k_own = "2026-01-31 12:00:00.000001+00:00 [info] <0.1.0> a | b: c";

/// "source program stamp|text"
std::string told_of(std::string const& line)
{
    auto const wrapped = unwrap(line);
    return fmt::format("{} {} {}|{}", wrapped.source, wrapped.program, wrapped.stamp, wrapped.text);
}

} // namespace

TEST_CASE("what others put before a node's lines is taken off")
{
    std::string const own = k_own;
    CHECK(told_of(own) == "  |" + own);
    CHECK(told_of("[pod/mq-0/rabbitmq] " + own) == "mq-0  |" + own);
    CHECK(told_of("[pod/mq-0/rabbitmq] 2026-01-31T12:00:00.1Z " + own) == "mq-0  2026-01-31T12:00:00.1Z|" + own);
    CHECK(told_of("shop-mq_1    | " + own) == "shop-mq_1  |" + own);
    CHECK(told_of("\033[36mmq-1  |\033[0m " + own) == "mq-1  |" + own);
    CHECK(told_of("mq-1  | \033[38;5;87m" + own + "\033[0m") == "mq-1  |" + own);
    CHECK(told_of("mq-1  |") == "mq-1  |");
    CHECK(told_of("2026-01-31T12:00:00.123456789Z stdout F " + own) == "  2026-01-31T12:00:00.123456789Z|" + own);
    CHECK(told_of("Jan 31 12:00:00 mq1 rabbitmq-server[471]: " + own) == "mq1 rabbitmq-server Jan 31 12:00:00|" + own);
    CHECK(told_of("Feb  1 12:00:00 mq1 kernel: text: more") == "mq1 kernel Feb  1 12:00:00|text: more");
    CHECK(told_of("2026-01-31T12:00:00+0100 mq1 rabbitmq-server[471]: text") ==
          "mq1 rabbitmq-server 2026-01-31T12:00:00+0100|text");
    CHECK(told_of("<30>1 2026-01-31T12:00:00Z mq1 rabbitmq 471 - - text") == "mq1 rabbitmq 2026-01-31T12:00:00Z|text");
    CHECK(unwrap("<27>Jan 31 12:00:00 mq1 rabbitmq: text").level == logs::Level::error);
}

TEST_CASE("lines that only look alike have nothing before them")
{
    for (auto const* const line :
         {"", "|", " | a", "a b | c", "[pod/", "[pod/a", "=INFO REPORT==== 31-Jan-2026::12:00:00 ===", "Jan 31",
          "Jan 31 12:00:00", "Jan 31 12:00:00 mq1", "<", "<30>", "  ##  ##      RabbitMQ 4.0.5",
          "2026-01-31T12:00:00Z"}) {
        INFO(line);
        CHECK(unwrap(line).layers == 0);
        CHECK(unwrap(line).text == line);
    }
    CHECK(unwrap("2026-01-31T12:00:00Z Config file(s): /etc/rabbitmq").layers == Wrapped::k_stamp);
    CHECK(unwrap("mq-1 | text", Wrapped::k_pod).layers == 0); // not asked for
}

TEST_CASE("a time of syslog gets the latest year that fits")
{
    auto const now = test::log_time(0); // on 31 January 2026
    CHECK(logs::full_stamp("Jan 31 11:00:00", now) == "2026-01-31 11:00:00");
    CHECK(logs::full_stamp("Jan  2 11:00:00.25", now) == "2026-01-02 11:00:00.25");
    CHECK(logs::full_stamp("Dec 31 23:59:59", now) == "2025-12-31 23:59:59");
    CHECK(logs::full_stamp("2026-01-31T12:00:00Z", now) == "2026-01-31T12:00:00Z");
    CHECK(logs::full_stamp("", now).empty());
}
