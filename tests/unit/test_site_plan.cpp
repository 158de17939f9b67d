#include "setup/topologies.hpp"
#include "site/cautions.hpp"
#include "site/findings.hpp"
#include "site/lossless.hpp"
#include "site/plan.hpp"
#include "site/shortfall.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

site::SiteFacts site_with(std::string const& name, std::string const& toml, std::string const& version = "4.2.5")
{
    site::SiteFacts facts{
        .name = name,
        .user = "ops",
        .cluster_name = name,
        .state = test::cluster_with("vhosts = [{name = '/', default_queue_type = 'classic'}]\n" + toml, version)};
    facts.vhosts["/"].model =
        std::make_shared<topology::Model const>(setup::topologies_of(facts.state.setup, {"/"}, version).at("/"));
    return facts;
}

constexpr char const* k_bound_queue =
    "queues = [{name = 'q'}]\nbindings = [{source = 'amq.direct', destination = 'q'}]\n";

site::Status healthy_pair()
{
    return {.record = {.vhosts = {"/"}},
            .active = {"east"},
            .standby = {"west"},
            .queues = {{.vhost = "/",
                        .name = "q",
                        .is_covered = true,
                        .messages = 10,
                        .buffered = 2,
                        .copies = 30,
                        .lag = site::Lag{1s},
                        .link = site::LinkState{"running"},
                        .probe = site::ProbeResult::passed}},
            .is_trimming = true};
}

std::string findings_after(std::function<void(site::QueueStatus&)> const& change)
{
    auto status = healthy_pair();
    change(status.queues.front());
    std::string text;
    for (auto const& finding : site::findings_of(status, {})) {
        text += fmt::format("{} {}", to_string(finding.severity), finding.code);
    }
    return text;
}

} // namespace

TEST_CASE("the plan names each gap in coverage", "[site]")
{
    auto const east = site_with("east", R"(
        exchanges = [{name = "hash", type = "x-consistent-hash"}]
        queues = [{name = "plain", arguments = {x-dead-letter-exchange = "", x-dead-letter-routing-key = "dead"}},
                  {name = "dead"}, {name = "unbound"}, {name = "shard"}, {name = "skip"}, {name = "q.before-switch"},
                  {name = "log", type = "stream"}, {name = "lease", arguments = {x-expires = 1000}}]
        bindings = [{source = "amq.direct", destination = "plain"}, {source = "amq.direct", destination = "dead"},
                    {source = "hash", destination = "shard", routing_key = "1"}])");
    std::vector<std::string> lines;
    for (auto const& queue : site::plan_of({.queue_pattern = "^(?!skip)"}, east, site_with("west", "")).queues) {
        lines.push_back(fmt::format("{} {} {}", queue.name, queue.is_covered(), to_string(queue.gap)));
    }
    CHECK(lines == std::vector<std::string>{"dead true default-exchange", "lease false transient", "log false stream",
                                            "plain true ", "shard false exchange-type", "skip false excluded",
                                            "unbound false default-exchange"});
}

TEST_CASE("a queue of an unknown type is a gap that lasts", "[site]")
{
    auto topology = site_with("east", k_bound_queue).vhosts.at("/").model->topology();
    topology.queues.at(0).type = "jms";
    auto const queue = site::coverage_of(topology::Model(topology), {}).at(0);
    CHECK(queue.gap == site::Gap::queue_type);
    CHECK(queue.is_lasting);
    CHECK(site::strands_messages(queue, 1));
}

TEST_CASE("no link is planned with a name that crashes the federation plugin", "[site]")
{
    CHECK(site::link_exchange(0, "Grüße ÿ") == "rmqha.site.from-1.Grüße ÿ"); // as earlier releases named it
    CHECK(site::can_federate(site::link_exchange(0, "Ā")));
    CHECK(site::link_exchange(0, "注文") != site::link_exchange(0, "заказ"));

    auto topology = site_with("east", k_bound_queue).vhosts.at("/").model->topology();
    topology.vhost = "注文";
    auto const queue = site::coverage_of(topology::Model(topology), {}).at(0);
    CHECK_FALSE(queue.is_covered());
    CHECK(queue.gap == site::Gap::name);
}

TEST_CASE("the standby gets users without their permissions, and keeps what is its own", "[site]")
{
    auto const east = site_with("east", "users = [{name = 'shop'}]\npermissions = [{user = 'shop', read = '.*'}]");
    auto const west = site_with(
        "west", "users = [{name = 'local'}, {name = 'gone'}]\nqueues = [{name = 'q.before-switch'}, {name = 'old'}]");
    auto const plan = site::plan_of({.permissions = {{"/", "gone"}}}, east, west);
    CHECK_THAT(test::changes_in(plan.definitions.compared.plan),
               Catch::Matchers::UnorderedEquals(std::vector<std::string>{R"(make user "shop")", R"(remove user "gone")",
                                                                         R"(remove queue "old" in vhost "/")"}));
    CHECK(plan.record.permissions == std::vector<site::Permission>{{.vhost = "/", .user = "shop", .read = ".*"}});
}

TEST_CASE("a message is only copied once its whole path exists", "[site]")
{
    auto const links = site::plan_of({}, site_with("east", k_bound_queue), site_with("west", "")).links;
    auto const place = [&](site::Slot slot, std::string const& title) {
        auto const found = std::ranges::find_if(
            links, [&](auto const& one) { return one.slot == slot && one.title.starts_with(title); });
        REQUIRE(found != links.end());
        return found - links.begin();
    };
    CHECK(place(1, R"(binding "rmqha.site.copy.q")") < place(1, R"(exchange "rmqha.site.from-1.q")"));
    CHECK(place(0, R"(binding "rmqha.site.from-1.q")") < place(0, R"(binding "amq.direct")"));
    CHECK(place(0, "the message of") < place(0, R"(binding "amq.direct")"));
}

TEST_CASE("old brokers and policies that would take our upstream are obstacles", "[site]")
{
    auto const obstacles = [](site::SiteFacts const& east) {
        return site::plan_of({}, east, site_with("west", "")).obstacles.size();
    };
    CHECK(obstacles(site_with("east", "", "3.13.1")) == 0);
    CHECK(obstacles(site_with("east", "", "3.13.0")) == 1);
    CHECK(obstacles(site_with(
              "east", "policies = [{name = 'f', pattern = 'x', definition = {federation-upstream-set = 'all'}}]")) ==
          1);
}

TEST_CASE("a stored record is read whole, and the later of two decisions counts", "[site]")
{
    std::string const text =
        R"({"active":1,"decided":"2026-01-31T12:00:00.123Z","epoch":2,"members":[{"id":"a",)"
        R"("uris":["amqp://e"],"user":"ops"},{"id":"b","uris":[],"user":"ops"}],"needs_hook":true,)"
        R"("permissions":[{"configure":"c","read":"r","user":"shop","vhost":"/","write":"w"}],)"
        R"("phase":"promoted","queue_pattern":"q","revision":7,"self":0,"version":1,)"
        R"("vhost_pattern":"v","vhosts":["/"]})";
    auto const stored = site::parse_record(text).value();
    CHECK(site::record_json(stored) == text);
    CHECK_FALSE(site::parse_record(R"({"version":2})"));
    CHECK(site::is_newer({.epoch = 2, .decided = stored.record.decided + 1s}, stored.record));
    CHECK_FALSE(site::is_newer({.epoch = 1, .decided = stored.record.decided + 1s, .revision = 9}, stored.record));
}

TEST_CASE("a pair is only OK when its links were probed and its queues counted", "[site]")
{
    CHECK(findings_after([](auto&) {}).empty());
    CHECK(findings_after([](auto& queue) { queue.copies.reset(); }) == "UNKNOWN SITE-NOT-CHECKED");
    CHECK(findings_after([](auto& queue) { queue.probe = site::ProbeResult::not_sent; }) == "UNKNOWN SITE-NOT-CHECKED");
    CHECK(findings_after([](auto& queue) { queue.probe = site::ProbeResult::missing; }) == "WARNING SITE-PROBE");
    CHECK(findings_after([](auto& queue) { queue.link->status = "error"; }) == "CRITICAL SITE-LINK-DOWN");
    CHECK(findings_after([](auto& queue) { queue.lag->time = 1min; }) == "WARNING SITE-LAG");
    CHECK(findings_after([](auto& queue) { queue.copies = 1; }) == "WARNING SITE-NOT-COPIED");
    CHECK(findings_after([](auto& queue) { queue.copies = 200'000; }) == "WARNING SITE-REPEATS");
}

TEST_CASE("two open sites are reported during a switch too", "[site]")
{
    auto status = healthy_pair();
    status.record.phase = site::Phase::promoting;
    status.unfenced = {"shop"};
    CHECK(site::findings_of(status, {}).back().code == "SITE-UNFENCED");
}

TEST_CASE("the metrics of a pair leave out what is not known", "[site]")
{
    auto status = healthy_pair();
    auto const has = [&](char const* text) { return site::metrics_of(status, {}).contains(text); };
    CHECK(has("rmqha_site_at_risk_messages{cluster=\"east+west\"} 2\n"));
    CHECK(has("rmqha_site_repeat_messages{cluster=\"east+west\"} 22\n"));
    status.queues.front().buffered.reset();
    CHECK_FALSE(has("rmqha_site_at_risk_messages"));
    CHECK_FALSE(has("rmqha_site_lag_messages"));
}

TEST_CASE("coverage is proved by traffic, and probes prove nothing", "[site]")
{
    using Counters = std::map<std::string, site::Traffic::Counter>;
    auto const grown = [](std::uint64_t from, std::uint64_t to) {
        return site::Traffic::Counter{to, {{15'000, from}, {30'000, to}, {45'000, to}}};
    };
    auto const verdict = [](Counters queues, Counters exchanges) {
        auto east = site_with("east", k_bound_queue);
        east.vhosts.at("/").traffic = {.queues = std::move(queues), .exchanges = std::move(exchanges)};
        east.vhosts.at("/").readings["q"] = {};
        auto const queue = site::coverage_of(east, {.vhosts = {"/"}}).at(0);
        return fmt::format("{} {}", site::verdict_on(queue.is_covered(), queue.gap, queue.proof), queue.bypassed);
    };
    auto const buffer = site::buffer_queue(0, "q", "west");
    CHECK(verdict({}, {}) == "unproved 0");
    CHECK(verdict({{"q", grown(0, 9)}}, {{"amq.direct", grown(0, 9)}, {"", grown(0, 50)}}) == "yes 0");
    CHECK(verdict({{"q", grown(0, 9)}}, {{"", grown(0, 9)}}) == "no 9");
    CHECK(verdict({{"q", grown(0, 9)}, {buffer, grown(1, 7)}}, {{"amq.direct", grown(0, 90)}, {"", grown(0, 9)}}) ==
          "partly 3");
    CHECK(verdict({{"q", grown(0, 3)}, {buffer, grown(1, 4)}},
                  {{"rmqha.site.from-1.q", grown(1, 4)}, {"", grown(0, 3)}}) == "no 3");
}

TEST_CASE("messages for another queue do not show that Celery uses a binding", "[site]")
{
    auto east = site_with("east", "queues = [{name = 'celery'}]\n"
                                  "bindings = [{source = 'amq.direct', destination = 'celery'}]");
    auto const gap = [&] { return site::coverage_of(east, {.vhosts = {"/"}}).at(0).gap; };
    site::Traffic traffic{.exchanges = {{"amq.direct", {.total = 9}}}};
    east.vhosts.at("/").traffic = traffic;
    CHECK(gap() == site::Gap::default_exchange);
    traffic.queues["celery"].total = 9;
    east.vhosts.at("/").traffic = traffic;
    CHECK(gap() == site::Gap::none);
}

TEST_CASE("a queue is proved only if it holds nothing from before its proof", "[site]")
{
    using Counter = site::Traffic::Counter;
    auto const counter = [](std::uint64_t before, std::uint64_t first, std::uint64_t now) {
        return Counter{now, {{15'000, before}, {30'000, first}, {45'000, now}, {60'000, now}}};
    };
    auto const verdict = [&](Counter queue, Counter buffer, site::Reading const& held, Counter by_name = {}) {
        auto east = site_with("east", k_bound_queue);
        east.vhosts.at("/").traffic = {
            .queues = {{"q", std::move(queue)}, {site::buffer_queue(0, "q", "west"), std::move(buffer)}},
            .exchanges = {{"amq.direct", counter(0, 900, 990)}, {"", std::move(by_name)}}};
        east.vhosts.at("/").readings["q"] = held;
        auto const seen = site::coverage_of(east, {.vhosts = {"/"}}).at(0);
        return fmt::format("{} {}", site::verdict_on(seen.is_covered(), seen.gap, seen.proof), seen.doubtful);
    };
    auto const linked = counter(0, 100, 120);
    CHECK(verdict(linked, linked, {.total = 120}) == "yes 0");
    CHECK(verdict(linked, linked, {.total = 121}) == "unproved 0"); // one was not counted
    auto const older = counter(7, 107, 127);
    CHECK(verdict(older, linked, {.total = 20}) == "yes 0");
    CHECK(verdict(older, linked, {.total = 21}) == "unproved 0");
    CHECK(verdict(older, linked, {.unacknowledged = 1, .total = 1}) == "unproved 0");
    CHECK(verdict(counter(507, 607, 627), counter(500, 600, 620), {.unacknowledged = 1, .total = 1}) == "yes 0");
    CHECK(verdict(counter(0, 130, 150), linked, {.total = 50}, counter(0, 30, 30)) == "unproved 30");
}

TEST_CASE("messages that were seen without a copy are at risk, however many old copies there are", "[site]")
{
    auto queue = healthy_pair().queues.front();
    queue.seen_uncopied = 5;
    CHECK(queue.lost() == 7U);
    CHECK(queue.verdict() == "partly");
}

TEST_CASE("a shortfall counts what stays without a copy, not what is reported late", "[site]")
{
    site::Shortfall shortfall;
    auto const start = base::TimePoint{} + 1h;
    for (std::int64_t second = 0; second < 300; ++second) {
        auto const sent = std::min<std::int64_t>(second, 100) * 10;
        auto const reported = std::min<std::int64_t>(second / 10 * 10, 100) * 10;
        shortfall.add({start + std::chrono::seconds(second), sent + (second < 200 ? 0 : 7), reported});
        CHECK((shortfall.unfinished({}) == 0 || second >= 200));
    }
    CHECK(shortfall.unfinished(start + 200s) == 7);
    CHECK(shortfall.unfinished(start + 300s) == 0);
}

TEST_CASE("the plan says where copies differ from a queue, and which messages a link cannot carry", "[site]")
{
    auto const east = site_with("east", R"(
        exchanges = [{name = "late", type = "x-delayed-message"}]
        queues = [{name = "full", arguments = {x-max-length = 1, x-overflow = "reject-publish"}},
                  {name = "wait", arguments = {x-dead-letter-exchange = "amq.direct", x-dead-letter-routing-key = "work"}},
                  {name = "work", arguments = {x-dead-letter-exchange = "amq.direct", x-dead-letter-routing-key = "wait"}}]
        bindings = [{source = "amq.direct", destination = "full"},
                    {source = "amq.direct", destination = "wait", routing_key = "wait"},
                    {source = "amq.direct", destination = "work", routing_key = "work"}])",
                                "3.13.7");
    auto plan = site::plan_of({}, east, site_with("west", "", "9.0.0"));
    site::add_cautions(plan, {});
    CHECK_THAT(plan.queues.at(0).note, Catch::Matchers::StartsWith("rejected publishes"));
    CHECK_THAT(plan.queues.at(2).note, Catch::Matchers::StartsWith("each round of its retry loop"));
    CHECK(site::kept_by_plugins(plan).size() == 1);
    REQUIRE(plan.cautions.size() == 2);
    CHECK_THAT(plan.cautions.at(0), Catch::Matchers::StartsWith("by default, west refuses messages over 16 MiB"));
    CHECK_THAT(plan.cautions.at(1), Catch::Matchers::StartsWith("rmqha does not know RabbitMQ 9.0.0"));
}

TEST_CASE("extra_bcc takes the place of the taps, on tested releases only", "[site]")
{
    site::Record const record{.extra_bcc_pattern = "q"};
    auto const plan = site::plan_of(record, site_with("east", k_bound_queue), site_with("west", ""));
    CHECK(std::ranges::count(plan.links, site::Stage::tap, &site::LinkChange::stage) == 0);
    CHECK(std::ranges::count(plan.links, site::Stage::mark, &site::LinkChange::stage) == 2);
    CHECK(plan.obstacles.empty());
    CHECK(site::plan_of(record, site_with("east", k_bound_queue), site_with("west", "", "9.0.0")).obstacles.size() ==
          1);
}

TEST_CASE("a site that is down, given up or in use is a finding, and so is a queue without copies", "[site]")
{
    auto const first_after = [](std::function<void(site::Status&)> const& change,
                                site::StatusLimits const& limits = {}) {
        auto status = healthy_pair();
        change(status);
        auto const findings = site::findings_of(status, limits);
        return findings.empty() ? "" : findings.front().code + ": " + findings.front().remedy.text();
    };
    using Catch::Contains;
    using Catch::StartsWith;
    CHECK_THAT(
        first_after([](auto& status) { status.active = {.name = "east", .failure = "refused", .is_down = true}; }),
        StartsWith("SITE-DOWN") && Contains("switch --disaster"));
    CHECK_THAT(first_after([](auto& status) { status.active.failure = "wrong password"; }),
               StartsWith("SITE-NOT-CHECKED"));
    CHECK_THAT(first_after([](auto& status) { status.record.phase = site::Phase::promoted; }),
               StartsWith("SITE-NO-STANDBY") && Contains("site rejoin"));
    CHECK_THAT(first_after([](auto& status) { status.strays = {"q"}; }),
               StartsWith("SITE-STRAY") && Contains("--context west queue move QUEUE --to-context east"));
    auto const stream = [](auto& status) {
        status.queues = {{.name = "log", .gap = site::Gap::stream, .messages = 1}};
    };
    CHECK_THAT(first_after(stream), StartsWith("SITE-UNCOVERED") && Contains("--accept stream"));
    CHECK(first_after(stream, {.accepted = {"stream"}}).empty());
}

TEST_CASE("a queue behind a delayed exchange is not covered, with or without extra_bcc", "[site]")
{
    topology::Model const model(
        {.version = "3.13.7",
         .vhost = "/",
         .queues = {{.name = "jobs"}},
         .exchanges = {{.name = "late", .type = "x-delayed-message"}},
         .bindings = {{.source = "late", .destination = {topology::Kind::exchange, "amq.fanout"}},
                      {.source = "amq.fanout", .destination = {topology::Kind::queue, "jobs"}}}});
    site::Record record;
    CHECK(site::coverage_of(model, record).at(0).gap == site::Gap::exchange_type);
    record.extra_bcc_pattern = "jobs";
    CHECK(site::coverage_of(model, record).at(0).gap == site::Gap::exchange_type);
}

TEST_CASE("a user who loses the last permission is still followed, until deleted", "[site]")
{
    auto const west = site_with("west", "users = [{name = 'left', password_hash = '', tags = ['administrator']}]");
    auto const plan = site::plan_of({.permissions = {{"/", "left"}}},
                                    site_with("east", "users = [{name = 'left', tags = []}]"), west);
    CHECK(test::changes_in(plan.definitions.compared.plan) == std::vector<std::string>{R"(change user "left")"});
    auto const record = site::parse_record(site::record_json({plan.record})).value().record;
    auto const later = site::plan_of(record, site_with("east", ""), west);
    CHECK(test::changes_in(later.definitions.compared.plan) == std::vector<std::string>{R"(remove user "left")"});
    CHECK(later.record.other_users.empty());
}

TEST_CASE("a queue is only deleted unasked if it is known to be empty", "[site]")
{
    auto const changes_with = [](topology::Count const& messages) {
        auto plan = site::plan_of({.vhosts = {"/"}}, site_with("east", "queues = [{name = 'new'}]"),
                                  site_with("west", k_bound_queue));
        for (auto& change : plan.definitions.compared.plan.changes) {
            change.messages = messages;
        }
        auto definitions = plan.definitions;
        site::leave_out(definitions, plan.standby, site::risky_definitions(plan));
        return test::changes_in(definitions.compared.plan).size();
    };
    CHECK(changes_with({.number = 0, .exact = true}) == 2);
    CHECK(changes_with({.number = 0, .exact = false}) == 1);
    CHECK(changes_with({.number = 1, .exact = true}) == 1);
    CHECK(changes_with({}) == 1);
}

TEST_CASE("a new vhost does not take over one that the standby uses", "[site]")
{
    auto const reason = [](std::string const& west) {
        return site::why_vhost_is_held(site_with("east", ""), site_with("west", west), {}, "/");
    };
    CHECK(reason("").empty());
    CHECK_FALSE(reason("queues = [{name = 'local'}]").empty());
    CHECK_FALSE(reason("users = [{name = 'local'}]\npermissions = [{user = 'local', read = '.*'}]").empty());
}

TEST_CASE("an empty queue without copies is a finding, unless it goes with its client", "[site]")
{
    auto status = healthy_pair();
    status.queues = {{.name = "q", .is_lasting = true, .gap = site::Gap::transient, .messages = 0}};
    CHECK(site::findings_of(status, {}).at(0).code == "SITE-UNCOVERED");
    CHECK(site::uncopied_findings(status, {}).empty());
    status.queues.front().is_lasting = false;
    CHECK(site::findings_of(status, {}).empty());
}

TEST_CASE("a Celery that is idle since a restart is not accused", "[site]")
{
    auto east = site_with("east", "queues = [{name = 'celery'}]\n"
                                  "exchanges = [{name = 'rmqha.site.to.celery', type = 'fanout'}]\n"
                                  "bindings = [{source = 'amq.direct', destination = 'celery'},\n"
                                  "            {source = 'rmqha.site.to.celery', destination = 'celery'}]");
    east.vhosts.at("/").traffic = site::Traffic{};
    auto const queue = site::coverage_of(east, {.vhosts = {"/"}}).at(0);
    CHECK(site::verdict_on(queue.is_covered(), queue.gap, queue.proof) == "unproved");
}
