#include "flow/thresholds.hpp"
#include "health/findings.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("a thousand queues with like names and no consumers are a leak, unless they are MQTT sessions", "[health]")
{
    auto const leaks_among = [](std::size_t count, std::string const& prefix, std::string const& suffix = "") {
        std::vector<health::Queue> queues(count);
        for (std::size_t i = 0; i < count; ++i) {
            queues[i].vhost = "/";
            queues[i].name.append(prefix).append(std::to_string(i)).append(suffix);
            queues[i].consumers = 0U;
        }
        std::vector<health::Finding> findings;
        health::add_leak_findings(queues, flow::Thresholds({}), findings);
        return findings;
    };
    auto const findings = leaks_among(1000, "reply-");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().code == "QUEUE-LEAK");
    CHECK_THAT(findings.front().remedy.text(), Catch::Contains("--pattern '^reply-"));
    CHECK(leaks_among(999, "reply-").empty());
    CHECK(leaks_among(1000, "mqtt-subscription-device", "qos1").empty());
}
