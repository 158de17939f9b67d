#include "maintenance/upgrade.hpp"
#include "maintenance/upgrade_facts.hpp"
#include "support/audit_samples.hpp"
#include "support/catch.hpp"

#include <algorithm>

using namespace rmqha;
using namespace rmqha::maintenance;
using namespace rmqha::release;
using Catch::Contains;
using health::Severity;

namespace {

/// Three nodes of this version with all flags on that the releases up to `flags` require, and nothing special in use.
UpgradeFacts upgrade_facts(std::string const& version, Series flags)
{
    UpgradeFacts facts;
    facts.nodes = std::vector<UpgradeFacts::Node>{{"r1@h1", version}, {"r2@h2", version}, {"r3@h3", version}};
    facts.erlang = "26.2.5";
    std::vector<management::FeatureFlag> on;
    for (auto const& release : releases()) {
        for (auto const& name : release.flags) {
            if (release.series <= flags) {
                on.push_back({std::string(name), "enabled", "stable"});
            }
        }
    }
    facts.flags = on;
    facts.policies = std::vector<management::Policy>{};
    facts.queues = std::vector<management::PolicyQueue>{test::audited_queue("orders", "quorum")};
    facts.channels = std::vector<management::ChannelPrefetch>{{"c1", 0U}};
    facts.connections = std::vector<management::ClientConnection>{test::audited_connection(1, "r1@h1")};
    facts.hidden_vhosts = std::set<std::string>{};
    facts.settings = std::vector<Setting>{};
    return facts;
}

Version version(char const* text)
{
    return parse_version(text).value();
}

std::vector<std::string> way(char const* from, char const* to)
{
    std::vector<std::string> steps;
    for (auto const& series : path_of_upgrade(version(from).series, version(to).series)) {
        steps.push_back(to_string(series));
    }
    return steps;
}

audit::Finding const& finding(std::vector<audit::Finding> const& findings, std::string_view code)
{
    auto const found = std::ranges::find(findings, code, &audit::Finding::code);
    INFO(code);
    REQUIRE(found != findings.end());
    return *found;
}

} // namespace

TEST_CASE("versions are read as brokers and people write them", "[maintenance]")
{
    CHECK(to_string(version("4.2")) == "4.2");
    CHECK(to_string(version("3.10.8")) == "3.10.8");
    CHECK(to_string(version("4.3.0-rc.1")) == "4.3.0");
    CHECK(version("4.2").includes(version("4.2.7")));
    CHECK_FALSE(version("4.2.1").includes(version("4.2.7")));
    for (auto const* wrong : {"", "4", "4.", "4.x", "4.2.", "v4.2", "4.2beta", "-1.2"}) {
        CAPTURE(wrong);
        CHECK_FALSE(parse_version(wrong));
    }
}

TEST_CASE("an upgrade goes through the series that the next one takes over from", "[maintenance]")
{
    using Steps = std::vector<std::string>;
    CHECK(way("3.8", "4.3") == Steps{"3.10", "3.11", "3.12", "3.13", "4.2", "4.3"});
    CHECK(way("3.13", "4.1") == Steps{"4.1"});
    CHECK(way("4.0", "4.3") == Steps{"4.2", "4.3"});
    CHECK(way("4.2", "4.0").empty());
}

TEST_CASE("a cluster is ready for the next release when all that it requires is there", "[maintenance]")
{
    auto facts = upgrade_facts("4.2.5", {4, 3});
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::yes);

    SECTION("a feature flag is off")
    {
        std::get<std::vector<management::FeatureFlag>>(facts.flags).at(3).state = "disabled";
        auto const upgrade = upgrade_of(facts, version("4.3"));
        CHECK(upgrade.verdict == Verdict::no);
        auto const& off = finding(upgrade.steps.at(0).findings, "UPGRADE-FLAGS");
        CHECK(off.objects == std::vector<std::string>{"maintenance_mode_status"});
        CHECK(off.remedy == "rabbitmqctl enable_feature_flag all");
    }
    SECTION("Khepri is off, which \"all\" would leave so")
    {
        auto& flags = std::get<std::vector<management::FeatureFlag>>(facts.flags);
        std::ranges::find(flags, "khepri_db", &management::FeatureFlag::name)->state = "disabled";
        CHECK_THAT(finding(upgrade_of(facts, version("4.3")).steps.at(0).findings, "UPGRADE-FLAGS").remedy,
                   Contains("enable_feature_flag khepri_db"));
    }
    SECTION("flags could not be asked for")
    {
        facts.flags = test::not_permitted();
        CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::unknown);
    }
    SECTION("a node is down")
    {
        std::get<std::vector<UpgradeFacts::Node>>(facts.nodes).at(1) = {"r2@h2", "", false};
        auto const upgrade = upgrade_of(facts, version("4.3"));
        CHECK(upgrade.verdict == Verdict::unknown);
        CHECK(finding(upgrade.findings, "UPGRADE-VERSION").objects == std::vector<std::string>{"r2@h2"});
    }
    SECTION("one of them runs the new version already: the upgrade goes on")
    {
        std::get<std::vector<UpgradeFacts::Node>>(facts.nodes).at(1).version = "4.3.0";
        auto const upgrade = upgrade_of(facts, version("4.3"));
        CHECK(upgrade.verdict == Verdict::yes);
        CHECK_FALSE(upgrade.done);
        CHECK(upgrade_of(facts, version("4.2")).verdict == Verdict::no);
    }
    SECTION("Erlang is too old: it is installed with the new version")
    {
        auto const upgrade = upgrade_of(facts, version("4.3"));
        CHECK(finding(upgrade.steps.at(0).findings, "UPGRADE-ERLANG").severity == Severity::warning);
        facts.erlang = "27.1";
        CHECK(upgrade_of(facts, version("4.3")).steps.at(0).findings.empty());
    }
}

TEST_CASE("there is no way back, and none past an unfinished upgrade", "[maintenance]")
{
    auto facts = upgrade_facts("4.2.5", {4, 2});
    CHECK(upgrade_of(facts, version("4.2")).done);
    CHECK(upgrade_of(facts, version("4.2.7")).verdict == Verdict::yes);
    for (auto const* back : {"4.2.4", "4.1", "3.13.7"}) {
        auto const upgrade = upgrade_of(facts, version(back));
        CAPTURE(back);
        CHECK(upgrade.verdict == Verdict::no);
        CHECK(upgrade.findings.at(0).code == "UPGRADE-BACK");
    }
    std::get<std::vector<UpgradeFacts::Node>>(facts.nodes).at(0).version = "4.0.5";
    CHECK(finding(upgrade_of(facts, version("4.3")).findings, "UPGRADE-UNFINISHED").severity == Severity::critical);
    std::get<std::vector<UpgradeFacts::Node>>(facts.nodes).at(0).version = "5.1.0";
    CHECK(upgrade_of(upgrade_facts("5.1.0", {4, 3}), version("4.3")).verdict == Verdict::no);
}

TEST_CASE("3.12 takes over from late releases of 3.11 only, and nothing from 3.13 with Khepri", "[maintenance]")
{
    CHECK(upgrade_of(upgrade_facts("3.11.17", {3, 12}), version("3.12")).verdict == Verdict::no);
    CHECK(upgrade_of(upgrade_facts("3.11.18", {3, 12}), version("3.12")).verdict == Verdict::yes);

    auto facts = upgrade_facts("3.13.7", {4, 0});
    CHECK(upgrade_of(facts, version("4.0")).verdict == Verdict::yes);
    std::get<std::vector<management::FeatureFlag>>(facts.flags).push_back({"khepri_db", "enabled", "experimental"});
    CHECK(finding(upgrade_of(facts, version("4.0")).steps.at(0).findings, "UPGRADE-KHEPRI").severity ==
          Severity::critical);
}

TEST_CASE("what the next release no longer takes is in the way, what a later one does not take is not yet",
          "[maintenance]")
{
    auto facts = upgrade_facts("3.13.7", {4, 0});
    facts.policies =
        std::vector{test::audited_policy("mirrors", {{"ha-mode", "\"all\""}, {"queue-master-locator", "\"random\""}})};
    auto queue = test::audited_queue("old", "classic");
    queue.arguments["x-queue-version"] = "1";
    facts.queues = std::vector{queue};
    facts.channels = std::vector<management::ChannelPrefetch>{{"c1", 10U}};
    auto const upgrade = upgrade_of(facts, version("4.3"));
    REQUIRE(upgrade.steps.size() == 2);
    CHECK(upgrade.verdict == Verdict::no);
    CHECK(finding(upgrade.steps[0].findings, "UPGRADE-MIRRORS").severity == Severity::critical);
    auto const& later = upgrade.steps[1].findings;
    CHECK_THAT(finding(later, "UPGRADE-POLICY-KEY").evidence, Contains("queue-master-locator"));
    CHECK_THAT(finding(later, "UPGRADE-QUEUE-ARGUMENT").evidence, Contains("x-queue-version 1"));
    CHECK_THAT(finding(later, "UPGRADE-GLOBAL-PREFETCH").remedy, Contains("permit.global_qos = true"));

    facts.policies = std::vector<management::Policy>{};
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::yes);
    facts.policies = test::not_permitted();
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::unknown);
    facts.policies = std::vector<management::Policy>{};
    facts.hidden_vhosts = std::set<std::string>{"secret"};
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::unknown);
}

TEST_CASE("settings that a release does not start with are found in rabbitmq.conf, and nothing else of it",
          "[maintenance]")
{
    auto const settings = removed_settings("r1@h1", "default_pass = secret\r\n"
                                                    "# mqtt.default_user = no\n"
                                                    "  classic_queue.default_version=1\r\n"
                                                    "management.ssl.cacerts = x\n"
                                                    "no setting\n"
                                                    "mqtt.default_user = me");
    REQUIRE(settings.size() == 3);
    CHECK(settings[0].key == "classic_queue.default_version");
    CHECK(settings[0].value == "1");
    CHECK(settings[1].key == "management.ssl.cacerts");

    auto facts = upgrade_facts("3.13.7", {4, 0});
    facts.settings = settings;
    auto const to_4_0 = upgrade_of(facts, version("4.0"));
    CHECK(to_4_0.verdict == Verdict::no);
    CHECK(std::ranges::count(to_4_0.steps.at(0).findings, "UPGRADE-SETTING", &audit::Finding::code) == 2);
    // All of the releases that are skipped count, too.
    auto const to_4_2 = upgrade_of(facts, version("4.2"));
    CHECK(std::ranges::count(to_4_2.steps.at(0).findings, "UPGRADE-SETTING", &audit::Finding::code) == 3);
    facts.settings = management::Problem{management::Problem::Kind::unreachable, "no ssh"};
    CHECK(upgrade_of(facts, version("4.2")).verdict == Verdict::unknown);
}
