#include "health/findings.hpp"
#include "health/silence.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;

TEST_CASE("a silence takes the findings of its codes and its object, and leaves what is not known")
{
    auto snapshot = test::healthy_snapshot();
    auto& queue = snapshot.queues.value().front();
    queue.messages = 5000;
    auto const silenced = [&snapshot](std::string const& text, health::Severity severity = health::Severity::warning) {
        std::vector findings{*test::only(health::findings_of(snapshot, {}), "QUEUE-BACKLOG")};
        findings.front().severity = severity;
        return health::silence(findings, health::parse_silences({text})) == 1 && findings.empty();
    };
    CHECK(silenced("QUEUE-BACKLOG"));
    CHECK(silenced("node-down, queue-backlog:" + queue.name));
    CHECK(silenced("QUEUE-BACKLOG:" + queue.name.substr(0, 1) + "*"));
    CHECK_FALSE(silenced("QUEUE-BACKLOG:another"));
    CHECK_FALSE(silenced("NODE-DOWN"));
    CHECK_FALSE(silenced("QUEUE-BACKLOG", health::Severity::unknown));
}

TEST_CASE("a silence with an unknown code or an empty side is refused")
{
    CHECK_THROWS_WITH(health::parse_silences({"QUEUE-BACKLG"}), Catch::Contains("no such code"));
    CHECK_THROWS_WITH(health::parse_silences({"QUEUE-BACKLOG:"}), Catch::Contains("one side of the colon is empty"));
}
