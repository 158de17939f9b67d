#include "maintenance/upgrade.hpp"
#include "release/catalog.hpp"
#include "support/audit_samples.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <ranges>
#include <tuple>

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
    std::vector<std::string> const plugins{"rabbitmq_management"};
    facts.nodes = std::vector<UpgradeFacts::Node>{
        {"r1@h1", version, true, plugins}, {"r2@h2", version, true, plugins}, {"r3@h3", version, true, plugins}};
    facts.erlang = "26.2.5";
    std::vector<management::FeatureFlag> on;
    for (auto const name : Catalog::of({flags}).value().all(Item::required_flag)) {
        on.push_back({std::string(name), "enabled", "stable"});
    }
    facts.flags = on;
    facts.policies = std::vector<management::Policy>{};
    facts.queues = std::vector<management::PolicyQueue>{test::audited_queue("orders", "quorum")};
    facts.channels = std::vector<management::ChannelPrefetch>{{"c1", 0U}};
    auto connection = test::audited_connection(1, "r1@h1");
    connection.frame_max = 131072U;
    facts.connections = std::vector{connection};
    facts.deprecated_in_use = std::vector<std::string>{};
    facts.hidden_vhosts = std::set<std::string>{};
    facts.configs = std::vector<NodeConfig>{{"r1@h1"}, {"r2@h2"}, {"r3@h3"}};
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
        auto& flags = std::get<std::vector<management::FeatureFlag>>(facts.flags);
        std::ranges::find(flags, "maintenance_mode_status", &management::FeatureFlag::name)->state = "disabled";
        auto const upgrade = upgrade_of(facts, version("4.3"));
        CHECK(upgrade.verdict == Verdict::no);
        auto const& off = finding(upgrade.steps.at(0).findings, "UPGRADE-FLAGS");
        CHECK(off.objects == std::vector<std::string>{"maintenance_mode_status"});
        CHECK(off.remedy == "rmqha cluster enable-flags");
    }
    SECTION("Khepri is off, which \"all\" would leave so")
    {
        auto& flags = std::get<std::vector<management::FeatureFlag>>(facts.flags);
        std::ranges::find(flags, "khepri_db", &management::FeatureFlag::name)->state = "disabled";
        CHECK_THAT(finding(upgrade_of(facts, version("4.3")).steps.at(0).findings, "UPGRADE-FLAGS").remedy.text(),
                   Contains("enable-flags khepri_db"));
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
        facts.queues = std::vector<management::PolicyQueue>{};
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
    queue.durable = true;
    facts.queues = std::vector{queue};
    facts.channels = std::vector<management::ChannelPrefetch>{{"c1", 10U}};
    auto const upgrade = upgrade_of(facts, version("4.3"));
    REQUIRE(upgrade.steps.size() == 2);
    CHECK(upgrade.verdict == Verdict::no);
    CHECK(finding(upgrade.steps[0].findings, "UPGRADE-MIRRORS").severity == Severity::critical);
    auto const& later = upgrade.steps[1].findings;
    CHECK_THAT(finding(later, "UPGRADE-POLICY-KEY").evidence, Contains("queue-master-locator"));
    CHECK_THAT(finding(later, "UPGRADE-QUEUE-ARGUMENT").evidence, Contains("x-queue-version 1"));
    CHECK_THAT(finding(later, "UPGRADE-GLOBAL-PREFETCH").remedy.text(), Contains("permit.global_qos = true"));

    facts.policies = std::vector<management::Policy>{};
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::yes);
    facts.policies = test::not_permitted();
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::unknown);
    facts.policies = std::vector<management::Policy>{};
    facts.hidden_vhosts = std::set<std::string>{"secret"};
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::unknown);
}

TEST_CASE("a setting that the new version does not know is never ready", "[maintenance]")
{
    auto facts = upgrade_facts("3.13.7", {4, 0});
    auto const with = [&](std::string const& conf, char const* to, Accepted const& accepted = {}) {
        facts.configs = std::vector{config_in("rabbitmq.conf", conf)};
        return upgrade_of(facts, version(to), accepted);
    };
    CHECK(with("default_pass = secret\r\n# mqtt.default_user = no\nchannel_max=9\nlisteners.tcp.a\\.b = 1\n"
               "classic_queue.default_version = 2\ndefault_user = '''\nx=\n'''\n",
               "4.2")
              .verdict == Verdict::yes);
    for (std::string const key : {"mqtt.default_pass", "amqp1_0.protocol_strict_mode", "ssl_options.cacerts.1"}) {
        CAPTURE(key);
        auto const upgrade = with(key + " = secret", "4.2");
        CHECK(upgrade.verdict == Verdict::no);
        CHECK_THAT(finding(upgrade.steps.at(0).findings, "UPGRADE-SETTING").evidence,
                   Contains(key) && !Contains("secret"));
    }
    CHECK(with("ssl_options.cacerts.1 = x", "4.1").verdict == Verdict::yes);
    CHECK(with("  classic_queue.default_version=1 # old\r\n", "4.0").verdict == Verdict::no);
    CHECK(with("frame_max = 4096", "4.2").verdict == Verdict::no);
    CHECK(with("frame_max = 4096", "4.0").verdict == Verdict::yes);
    CHECK(with("acme.level = 3", "4.2").verdict == Verdict::unknown);
    CHECK(with("acme.level = 3", "4.2", {"acme"}).verdict == Verdict::yes);
    CHECK(with("mqtt.default_pass = x", "4.2", {"mqtt"}).verdict == Verdict::no);
    CHECK(with("include more/*.conf", "4.2").verdict == Verdict::unknown);
    CHECK(with("load_definitions = /etc/rabbitmq/boot.json", "4.2").verdict == Verdict::unknown);
    CHECK(with("load_definitions = /etc/rabbitmq/boot.json", "4.2", {"boot.json"}).verdict == Verdict::yes);

    facts = upgrade_facts("3.12.13", {3, 13});
    CHECK(with("mqtt.subscription_ttl = 60000", "3.13").verdict == Verdict::no); // its schema has it, only to refuse it

    facts = upgrade_facts("4.2.5", {4, 3});
    CHECK(with("cluster_formation.node_type = ram", "4.3").verdict == Verdict::no);
    CHECK(with("cluster_formation.node_type = disc", "4.3").verdict == Verdict::yes);
    CHECK(with("management.load_definitions = /boot.json", "4.3", {"boot.json"}).verdict == Verdict::no);
    CHECK(with("load_definitions = /boot.json", "4.3", {"boot.json"}).verdict == Verdict::yes);
    CHECK(with("reverse_dns_lookups = true", "4.3").verdict == Verdict::no);
    CHECK(with("reverse_dns_lookups = true\nloopback_users = none", "4.3").verdict == Verdict::yes);
}

TEST_CASE("a file that the new version checks at boot is checked first", "[maintenance]")
{
    auto const verdict = [](char const* from, char const* to, std::string const& key, std::optional<FileContent> file) {
        auto facts = upgrade_facts(from, version(to).series);
        auto config = config_in("rabbitmq.conf", key + " = /some/file");
        if (file) {
            config.named_files[key] = *file;
        }
        facts.configs = std::vector{config};
        return upgrade_of(facts, version(to)).verdict;
    };
    auto const* const token = "cluster_formation.k8s.token_path";
    CHECK(verdict("3.12.13", "3.13", token, FileContent::unreadable) == Verdict::no);
    CHECK(verdict("3.12.13", "3.13", token, FileContent::other) == Verdict::yes);
    CHECK(verdict("3.12.13", "3.13", token, {}) == Verdict::unknown);
    CHECK(verdict("4.2.5", "4.3", "management.ssl.certfile", FileContent::other) == Verdict::no);
    CHECK(verdict("4.2.5", "4.3", "management.ssl.certfile", FileContent::pem) == Verdict::yes);
    CHECK(verdict("3.13.7", "4.0", token, {}) == Verdict::yes);
}

TEST_CASE("a setting that came with a patch release needs one of the new series, too", "[maintenance]")
{
    auto facts = upgrade_facts("4.1.8", {4, 1});
    facts.configs = std::vector{config_in("rabbitmq.conf", "mqtt.disconnect_on_unauthorized = false")};
    CHECK(upgrade_of(facts, version("4.2.2")).verdict == Verdict::no);
    CHECK(upgrade_of(facts, version("4.2.3")).verdict == Verdict::yes);
    auto const any_patch = upgrade_of(facts, version("4.2"));
    CHECK(any_patch.verdict == Verdict::yes);
    CHECK(finding(any_patch.steps.at(0).findings, "UPGRADE-SETTING").remedy == "install 4.2.3 or later");
}

TEST_CASE("settings that cannot be read matter where the new release removes some", "[maintenance]")
{
    for (auto const& [from, to, verdict] :
         {std::tuple("3.13.7", "4.2", Verdict::unknown), std::tuple("4.2.5", "4.3", Verdict::unknown),
          std::tuple("3.12.13", "3.13", Verdict::unknown), std::tuple("3.13.6", "3.13.7", Verdict::yes)}) {
        CAPTURE(from);
        auto facts = upgrade_facts(from, version(to).series);
        facts.configs = management::Problem{management::Problem::Kind::unreachable, "no ssh"};
        CHECK(upgrade_of(facts, version(to)).verdict == verdict);
    }
}

TEST_CASE("definitions that are imported at boot must suit the new version", "[maintenance]")
{
    auto const with = [](char const* from, char const* to, std::string const& text) {
        auto facts = upgrade_facts(from, version(to).series);
        add_boot_definitions(std::get<std::vector<NodeConfig>>(facts.configs).at(1), "boot.json", text);
        return upgrade_of(facts, version(to)).verdict;
    };
    auto const policy = [](std::string const& definition) {
        return R"({"policies": [{"vhost": "/", "name": "p", "pattern": "^none", "definition": )" + definition + "}]}";
    };
    CHECK(with("3.13.7", "4.2", policy(R"({"max-length": 1})")) == Verdict::yes);
    CHECK(with("3.13.7", "4.2", policy(R"({"ha-mode": "all"})")) == Verdict::no);
    CHECK(with("3.13.7", "4.2",
               R"({"parameters": [{"component": "operator_policy", "vhost": "/", "name": "p",)"
               R"( "value": {"pattern": "", "definition": {"ha-mode": "all"}}}]})") == Verdict::no);
    CHECK(with("4.2.5", "4.3", R"({"queues": [{"vhost": "/", "name": "q", "durable": true}]})") == Verdict::yes);
    CHECK(with("4.2.5", "4.3", R"({"queues": [{"vhost": "/", "name": "q", "durable": false}]})") == Verdict::no);
    CHECK(with("4.2.5", "4.3", "not JSON") == Verdict::unknown);
}

TEST_CASE("transient shared queues keep a cluster from 4.3 unless every node permits them", "[maintenance]")
{
    auto facts = upgrade_facts("4.2.5", {4, 3});
    auto queue = test::audited_queue("replies", "classic");
    queue.durable = false;
    SECTION("the list of queues shows one")
    {
        facts.queues = std::vector{queue};
    }
    SECTION("only the broker's list of deprecated features shows it")
    {
        facts.deprecated_in_use = std::vector<std::string>{"transient_nonexcl_queues"};
    }
    for (auto& config : std::get<std::vector<NodeConfig>>(facts.configs)) {
        CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::no);
        config.settings = settings_in("rabbitmq.conf", "deprecated_features.permit.transient_nonexcl_queues = true");
    }
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::yes);

    facts = upgrade_facts("4.2.5", {4, 3});
    queue.exclusive = true;
    facts.queues = std::vector{queue};
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::yes);

    queue.exclusive = false;
    queue.name = "stomp-subscription-x";
    facts.queues = std::vector{queue};
    facts.deprecated_in_use = std::vector<std::string>{"transient_nonexcl_queues"};
    CHECK(upgrade_of(facts, version("4.3")).verdict == Verdict::yes);
}

TEST_CASE("what 4.3 ignores, and its patches that take no snapshots, are warned of", "[maintenance]")
{
    auto facts = upgrade_facts("4.2.5", {4, 3});
    facts.configs = std::vector{config_in("rabbitmq.conf", "raft.segment_max_entries = 9\nraft.data_dir = /x")};
    auto const quiet = upgrade_of(facts, version("4.3.4")).steps.at(0).findings;
    CHECK(std::ranges::count(quiet, "UPGRADE-SETTING", &audit::Finding::code) == 0);
    CHECK(std::ranges::count(quiet, "UPGRADE-VERSION", &audit::Finding::code) == 0);
    CHECK(finding(upgrade_of(facts, version("4.3.3")).steps.at(0).findings, "UPGRADE-VERSION").remedy ==
          "upgrade to 4.3.4 or later");
    facts.configs = std::vector{config_in("rabbitmq.conf", "raft.wal_max_size_bytes = 32000000")};
    auto const upgrade = upgrade_of(facts, version("4.3"));
    CHECK(upgrade.verdict == Verdict::yes);
    CHECK_THAT(finding(upgrade.steps.at(0).findings, "UPGRADE-SETTING").remedy.text(),
               Catch::EndsWith("quorum_queue.wal_max_size_bytes = 32000000"));
}

TEST_CASE("clients with small frames are named before 4.1 locks them out", "[maintenance]")
{
    auto facts = upgrade_facts("3.13.7", {4, 0});
    auto& client = std::get<std::vector<management::ClientConnection>>(facts.connections).at(0);
    client.given_name = "billing";
    client.frame_max = 4096U;
    CHECK(upgrade_of(facts, version("4.0")).verdict == Verdict::yes);
    auto const upgrade = upgrade_of(facts, version("4.2"));
    CHECK(upgrade.verdict == Verdict::no);
    CHECK_THAT(finding(upgrade.steps.at(0).findings, "UPGRADE-FRAME-MAX").objects.at(0), Contains("billing"));
    client.frame_max.reset();
    CHECK(upgrade_of(facts, version("4.2")).verdict == Verdict::unknown);
    client.protocol = "MQTT 3.1.1";
    CHECK(upgrade_of(facts, version("4.2")).verdict == Verdict::yes);
}

TEST_CASE("a plugin from elsewhere is not known to work until the user vouches for it", "[maintenance]")
{
    auto facts = upgrade_facts("3.12.13", {3, 13});
    auto& node = std::get<std::vector<UpgradeFacts::Node>>(facts.nodes).at(2);
    node.plugins = std::vector<std::string>{"rabbitmq_shovel", "rabbitmq_delayed_message_exchange"};
    auto const upgrade = upgrade_of(facts, version("3.13"));
    CHECK(upgrade.verdict == Verdict::unknown);
    CHECK(finding(upgrade.steps.at(0).findings, "UPGRADE-PLUGIN").objects == std::vector<std::string>{"r3@h3"});
    CHECK(upgrade_of(facts, version("3.13"), {"rabbitmq_delayed_message_exchange"}).verdict == Verdict::yes);
    facts.delayed = topology::Count{50U, true};
    CHECK_THAT(finding(upgrade_of(facts, version("3.13")).steps.at(0).findings, "UPGRADE-PLUGIN").remedy.text(),
               Contains("deletes the messages that wait in its exchanges (now 50 delayed messages)"));
    node.plugins.reset();
    CHECK(upgrade_of(facts, version("3.13")).verdict == Verdict::unknown);
}

TEST_CASE("4.4 is one step from 4.2 and from 4.3, and allows fewer channels", "[maintenance]")
{
    auto facts = upgrade_facts(GENERATE("4.2.9", "4.3.9"), {4, 4});
    facts.erlang = "28.5";
    auto const codes = [&](char const* to) {
        auto const upgrade = upgrade_of(facts, version(to));
        REQUIRE(upgrade.steps.size() == 1);
        return upgrade.steps.at(0).findings | std::views::transform(&audit::Finding::code) |
               std::ranges::to<std::set<std::string>>();
    };
    CHECK_FALSE(codes("4.4").contains("UPGRADE-ERLANG"));
    CHECK(upgrade_of(facts, version("4.4")).verdict == Verdict::yes);

    auto& channels = std::get<std::vector<management::ChannelPrefetch>>(facts.channels);
    for (int number = 1; number <= 257; ++number) {
        CHECK((number < 257 || !codes("4.4").contains("UPGRADE-CHANNEL-MAX")));
        channels.push_back({"a:1 -> b:2 (" + std::to_string(number) + ")", 0U});
    }
    CHECK(codes("4.4").contains("UPGRADE-CHANNEL-MAX"));
    CHECK_FALSE(codes("4.4.0").contains("UPGRADE-CHANNEL-MAX"));
    facts.configs = std::vector<NodeConfig>{
        {"r1@h1", {{"f", "channel_max", "2047"}, {"f", "auth_oauth2.issuer", "https://example.org"}}}};
    CHECK_FALSE(codes("4.4").contains("UPGRADE-CHANNEL-MAX"));
    CHECK(codes("4.4").contains("UPGRADE-OAUTH"));
}

TEST_CASE("a patch can bring a newer Erlang, and a behaviour to two series at once", "[maintenance]")
{
    auto const facts = upgrade_facts("4.2.9", {4, 3});
    CHECK(upgrade_of(facts, version("4.3.5")).steps.at(0).erlang == "27");
    CHECK(upgrade_of(facts, version("4.3.6")).steps.at(0).erlang == "27 to 28");
    CHECK(upgrade_of(facts, version("4.3")).steps.at(0).erlang == "27 to 29");
    for (auto const& [name, closes] : std::map<std::string, bool>{
             {"4.3.8", false}, {"4.3.9", true}, {"4.4.1", false}, {"4.4.2", true}, {"4.5.0", true}}) {
        CHECK(release::has(name, release::Feature::closes_on_permission) == closes);
    }
}

TEST_CASE("what changes without being in the way is a warning", "[maintenance]")
{
    auto facts = upgrade_facts("3.13.7", {4, 0});
    std::get<std::vector<management::PolicyQueue>>(facts.queues).at(0).arguments.clear();
    facts.policies = std::vector{test::audited_policy("mirrors", {{"ha-mode", "\"all\""}, {"max-length", "5"}})};
    auto const upgrade = upgrade_of(facts, version("4.2"));
    CHECK(upgrade.verdict == Verdict::yes);
    auto const& found = upgrade.steps.at(0).findings;
    CHECK_THAT(finding(found, "UPGRADE-MIRRORS").remedy.text(), Contains(R"(--definition '{"max-length":5}')"));
    CHECK_THAT(finding(found, "UPGRADE-DELIVERY-LIMIT").objects.at(0), Contains("orders"));
    CHECK_THAT(finding(found, "UPGRADE-MESSAGE-SIZE").evidence, Contains("16 MiB"));
    CHECK_THAT(finding(found, "UPGRADE-ERLANG").evidence, Contains("needs Erlang 27,"));
    CHECK(std::ranges::count(upgrade_of(facts, version("4.2.8")).steps.at(0).findings, "UPGRADE-ERLANG",
                             &audit::Finding::code) == 0);

    facts = upgrade_facts("4.2.5", {4, 3});
    facts.channels = std::vector<management::ChannelPrefetch>{{"c1", 10U}};
    auto const prefetch = upgrade_of(facts, version("4.3"));
    CHECK(prefetch.verdict == Verdict::yes);
    CHECK(finding(prefetch.steps.at(0).findings, "UPGRADE-GLOBAL-PREFETCH").objects.at(0) == "channel c1");
    CHECK(finding(upgrade_of(facts, version("4.2.9")).findings, "UPGRADE-ERLANG").severity == Severity::warning);
}

TEST_CASE("a release that rmqha does not know is not known to be safe", "[maintenance]")
{
    auto facts = upgrade_facts("4.4.2", {4, 4});
    CHECK(upgrade_of(facts, version("9.4")).verdict == Verdict::unknown);
    CHECK(upgrade_of(facts, version("9.4"), {"9.4"}).verdict == Verdict::yes);
    std::get<std::vector<management::FeatureFlag>>(facts.flags).push_back({"rabbitmq_4.3.0", "disabled", "stable"});
    CHECK(upgrade_of(facts, version("9.4"), {"9.4"}).verdict == Verdict::no);

    CHECK(upgrade_of(upgrade_facts("4.2.5", {4, 3}), version("9.4")).steps.size() == 2);
    CHECK(upgrade_of(upgrade_facts("9.4.0", {4, 3}), version("9.4")).done);
    CHECK(upgrade_of(upgrade_facts("9.4.0", {4, 3}), version("9.4.1")).verdict == Verdict::yes);
    CHECK(upgrade_of(upgrade_facts("9.4.0", {4, 3}), version("9.5")).verdict == Verdict::unknown);
}

TEST_CASE("what a release refuses is found in queues, in the broker's own list, and in files", "[maintenance]")
{
    auto facts = upgrade_facts("4.2.5", {4, 3});
    auto const found = [&](char const* code, Accepted const& accepted = {}) {
        return finding(upgrade_of(facts, version("4.3"), accepted).steps.at(0).findings, code);
    };
    auto& config = std::get<std::vector<NodeConfig>>(facts.configs).front();
    auto transient = test::audited_queue("replies", "classic");
    transient.durable = false;
    facts.queues = std::vector{transient};
    CHECK_THAT(found("UPGRADE-TRANSIENT-QUEUE").remedy.text(), Contains("durable or exclusive"));

    facts.deprecated_in_use = std::vector<std::string>{"amqp_address_v1"};
    CHECK_THAT(found("UPGRADE-DEPRECATED").evidence, Contains("amqp_address_v1"));
    CHECK(found("UPGRADE-DEPRECATED").severity == Severity::critical);

    config.definitions = {{.file = "/etc/defs.json", .queues = {transient}}};
    CHECK_THAT(found("UPGRADE-DEFINITIONS").evidence, Contains("/etc/defs.json") && Contains("transient"));

    config.unchecked = {{"/etc/rabbitmq/advanced.config", "Erlang terms"}};
    CHECK(found("UPGRADE-FILE").severity == Severity::unknown);
    CHECK(found("UPGRADE-FILE", {"advanced.config"}).severity == Severity::warning);

    facts.hidden_vhosts = std::set<std::string>{"shop"};
    CHECK(found("UPGRADE-VHOSTS").severity == Severity::unknown);
}

TEST_CASE("an upgrade may need a late patch of the release before", "[maintenance]")
{
    auto const codes = [](char const* from) {
        auto const upgrade = upgrade_of(upgrade_facts(from, {3, 12}), version("3.12"));
        auto const& findings = upgrade.steps.at(0).findings;
        return std::ranges::count(findings, "UPGRADE-PATCH", &audit::Finding::code) +
               std::ranges::count(upgrade.findings, "UPGRADE-PATCH", &audit::Finding::code);
    };
    CHECK(codes("3.11.17") == 1);
    CHECK(codes("3.11.18") == 0);
}

TEST_CASE("a change of behaviour is named with the queues that meet it", "[maintenance]")
{
    auto facts = upgrade_facts("4.2.5", {4, 3});
    auto orders = test::audited_queue("orders", "quorum");
    orders.arguments.clear();
    auto limited = test::audited_queue("limited", "quorum");
    limited.arguments["x-delivery-limit"] = "-1";
    facts.queues = std::vector{orders, test::audited_queue("reports", "classic"), limited};
    auto const upgrade = upgrade_of(facts, version("4.3"));
    for (auto const& [code, queue] : {std::pair{"UPGRADE-NACKS", "orders"},
                                      {"UPGRADE-CONSUMER-TIMEOUT", "reports"},
                                      {"UPGRADE-LENGTH-BYTES", "limited"}}) {
        auto const& found = finding(upgrade.steps.at(0).findings, code);
        CHECK(found.severity == Severity::warning);
        REQUIRE(found.objects.size() == 1);
        CHECK_THAT(found.objects.front(), Contains(queue));
    }
    CHECK(std::ranges::count(upgrade.steps.at(0).findings, "UPGRADE-X-DEATH", &audit::Finding::code) == 0);
}

TEST_CASE("quorum queues are named where priorities or metrics change", "[maintenance]")
{
    auto facts = upgrade_facts("3.13.7", {4, 0});
    std::vector queues{test::audited_queue("plain", "quorum"), test::audited_queue("ranked", "quorum"),
                       test::audited_queue("classic", "classic")};
    queues[1].arguments["x-max-priority"] = queues[2].arguments["x-max-priority"] = "5";
    facts.queues = queues;
    auto const findings = upgrade_of(facts, version("4.2")).steps.at(0).findings;
    CHECK(finding(findings, "UPGRADE-METRICS").count == 2);
    REQUIRE(finding(findings, "UPGRADE-PRIORITIES").objects.size() == 1);
    CHECK_THAT(finding(findings, "UPGRADE-PRIORITIES").objects.front(), Contains("ranked"));
    CHECK(std::ranges::count(upgrade_of(facts, version("4.1")).steps.at(0).findings, "UPGRADE-METRICS",
                             &audit::Finding::code) == 0);
}

TEST_CASE("a finding of the upgrade check names five objects, and counts all", "[maintenance]")
{
    auto facts = upgrade_facts("3.13.7", {4, 0});
    auto queue = test::audited_queue("q", "classic");
    queue.arguments["x-dead-letter-exchange"] = R"("dlx")";
    facts.queues = std::vector(9, queue);
    auto const upgrade = upgrade_of(facts, version("4.2"));
    CHECK(finding(upgrade.steps.at(0).findings, "UPGRADE-X-DEATH").objects.size() == 5);
    CHECK(finding(upgrade.steps.at(0).findings, "UPGRADE-X-DEATH").count == 9);
}

TEST_CASE("mirrors in several vhosts lead to one plan for all of them", "[maintenance]")
{
    auto facts = upgrade_facts("3.13.7", {4, 0});
    std::vector policies(2, test::audited_policy("mirrors", {{"ha-mode", "\"all\""}}));
    std::vector queues(2, test::audited_queue("q", "classic"));
    policies[1].vhost = queues[1].vhost = "shop";
    facts.policies = policies;
    facts.queues = queues;
    CHECK_THAT(finding(upgrade_of(facts, version("4.2")).steps.at(0).findings, "UPGRADE-MIRRORS").remedy.text(),
               Contains("--plan --all-vhosts"));
}
