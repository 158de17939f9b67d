#include "base/file.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/live_connector.hpp"
#include "support/temporary_folder.hpp"
#include "support/terminal.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

/// `rmqha setup` with files about one vhost, and a client there. The management API is the witness.
class SetupVhost {
public:
    std::vector<std::string> arguments(std::vector<std::string> const& more) const
    {
        std::vector<std::string> all{"--context", cluster.name(), "setup"};
        all.insert(all.end(), more.begin(), more.end());
        return all;
    }

    base::Finished run(std::vector<std::string> const& more) const
    {
        auto finished = test::run_rmqha(arguments(more));
        UNSCOPED_INFO(finished.output << finished.errors);
        return finished;
    }

    std::string path(std::string const& name) const { return (folder.path() / name).string(); }

    std::string file(std::string const& toml) const
    {
        base::write_file(path("s.toml"),
                         "vhost = \"" + vhost.name() + "\"\nvhosts = [\"" + vhost.name() + "\"]\n" + toml);
        return path("s.toml");
    }

    /// `list` is "queues" or the like; `rest` follows the vhost in the path.
    http::Response manage(std::string const& method, std::string const& list, std::string const& rest = "",
                          std::string const& body = "")
    {
        return cluster.manage(1, method, "/api/" + list + "/" + vhost.name() + rest, body);
    }

    json get(std::string const& list, std::string const& rest = "")
    {
        return json::parse(manage("GET", list, rest + "?disable_stats=true").body);
    }

    /// "source destination properties_key" of each.
    std::set<std::string> bindings()
    {
        std::set<std::string> all;
        for (auto const& one : get("bindings")) {
            if (!one.value("source", "").empty()) {
                all.insert(one.value("source", "") + " " + one.value("destination", "") + " " +
                           one.value("properties_key", ""));
            }
        }
        return all;
    }

    amqp::Channel& client()
    {
        if (!m_client) {
            m_client =
                test::make_live_connector(cluster, m_clock, m_stop, {.vhost = vhost.name()}).connect(soon()).channel;
        }
        return *m_client;
    }

    void leave() { m_client.reset(); }

    /// A queue that the broker names, bound to the exchange.
    void subscribe(std::string const& exchange, amqp::QueueSpec const& queue)
    {
        auto const name = client().declare_queue(queue, soon()).name;
        client().bind_queue({.source = exchange, .destination = name, .routing_key = "k"}, soon());
    }

    void publish(std::string const& queue, int count)
    {
        json const message{
            {"routing_key", queue}, {"payload", "x"}, {"payload_encoding", "string"}, {"properties", json::object()}};
        for (int i = 0; i < count; ++i) {
            REQUIRE(manage("POST", "exchanges", "/amq.default/publish", message.dump()).status == 200);
        }
    }

    base::TimePoint soon() const { return m_clock.now() + 2min; }

    test::LiveCluster cluster;
    test::TemporaryVhost vhost{cluster};
    test::TemporaryFolder folder;

private:
    base::SystemClock m_clock;
    base::Stop m_stop;
    std::unique_ptr<amqp::Channel> m_client;
};

/// JSON shows the first as "undefined", and the second like any other integer.
amqp::Table typed_headers()
{
    return {{"present", {}}, {"size", {std::int64_t{7}, amqp::NumberType::int16}}};
}

} // namespace

TEST_CASE("a replacement keeps all that hangs on it, and pruning spares clients", "[live][main]")
{
    SetupVhost site;
    REQUIRE(site.run({"apply", site.file(R"(
exchanges = ["events", { name = "brief", auto_delete = true }]
queues = [{ name = "jobs", type = "classic" }]
bindings = [{ source = "brief", destination = "jobs" }])")})
                .status == 0);
    site.subscribe("events", {.name = "", .durable = false, .exclusive = true, .arguments = {}});
    site.subscribe("events", {.name = "", .auto_delete = true, .arguments = {}});
    site.subscribe("events", {.name = "mqtt-subscription-aqos1", .arguments = {}});
    site.client().bind_queue({.source = "amq.match", .destination = "jobs", .arguments = typed_headers()}, site.soon());
    auto const before = site.bindings();
    REQUIRE(before.size() == 5);

    auto const refused = site.run( // only the broker knows that this argument is for streams
        {"apply", site.file(R"(queues = [{ name = "jobs", type = "quorum", arguments = { x-max-age = "1h" } }])"),
         "--replace", "--yes"});
    CHECK(refused.status == 3);
    CHECK_THAT(refused.output, Contains("1 failed"));
    CHECK(site.get("queues", "/jobs").value("type", "") == "classic");
    CHECK(site.bindings() == before);

    std::string const exchanges = "exchanges = [{ name = \"events\", type = \"topic\" }]\n";
    CHECK(site.run({"apply", site.file(exchanges + R"(queues = [{ name = "jobs", type = "quorum" }])"), "--replace",
                    "--yes"})
              .status == 0);
    CHECK(site.get("queues", "/jobs").value("type", "") == "quorum");
    CHECK(site.bindings() == before);

    auto const pruning = site.file(exchanges + "queues = []\nbindings = []\npermissions = []");
    CHECK(site.run({"apply", pruning, "--prune", "--yes"}).status == 0);
    CHECK(site.bindings().size() == 3);
    CHECK(site.manage("GET", "permissions", "/" + site.cluster.credentials().user).status == 200);
    CHECK(site.run({"plan", pruning, "--prune"}).status == 0);
}

TEST_CASE("bindings that a failed replacement left missing come back with the next run", "[live]")
{
    SetupVhost site;
    REQUIRE(site.run({"apply", site.file(R"(queues = [{ name = "jobs", type = "classic" }, "other"])")}).status == 0);
    site.client().bind_queue({.source = "amq.match", .destination = "jobs", .arguments = typed_headers()}, site.soon());
    auto const before = site.bindings();
    REQUIRE(site.manage("PUT", "vhost-limits", "/max-queues", R"({"value":1})").status == 204);
    auto const file = site.file(R"(queues = [{ name = "jobs", type = "quorum" }])");
    CHECK(site.run({"apply", file, "--replace", "--yes"}).status == 3);
    REQUIRE(site.bindings().empty());
    REQUIRE(site.manage("DELETE", "vhost-limits", "/max-queues").status == 204);
    CHECK(site.run({"apply", file}).status == 0);
    CHECK(site.bindings() == before);

    REQUIRE(site.manage("DELETE", "queues", "/jobs").status == 204);
    CHECK(site.run({"apply", file}).status == 0);
    CHECK(site.bindings().empty()); // they are restored once
}

TEST_CASE("pruning asks with the count of that moment, and deletes no more", "[live]")
{
    SetupVhost site;
    std::string const type = GENERATE("classic", "quorum");
    REQUIRE(site.run({"apply", site.file(R"(queues = [{ name = "old", type = ")" + type + "\" }]")}).status == 0);
    site.publish("old", 3);
    auto argv = site.arguments({"apply", site.file("queues = []"), "--prune"});
    argv.insert(argv.begin(), test::rmqha_binary());
    for (int const added : {1, 0}) {
        test::Terminal terminal(argv, {.columns = 200});
        REQUIRE(terminal.shows("[y/N]"));
        CHECK_THAT(terminal.page().text(), Contains(added == 1 ? "(3 messages" : "(4 messages"));
        site.publish("old", added);
        terminal.type("y\n");
        CHECK(terminal.wait(3min) == (added == 1 ? 3 : 0));
        REQUIRE(site.get("queues").size() == static_cast<std::size_t>(added));
    }
}

TEST_CASE("a dry run writes and deletes no file, and rotation spares other clusters' backups", "[live][once]")
{
    SetupVhost site;
    auto const directory = site.path("backups");
    auto const backup = [&](std::vector<std::string> more) {
        more.insert(more.begin(), {"backup", "--dir", directory, "--keep", "1", "--format", "json"});
        return json::parse(site.run(more).output);
    };
    auto const files = [&] { return std::distance(std::filesystem::directory_iterator(directory), {}); };
    std::string const first = backup({}).at("file");
    CHECK(backup({"--dry-run"}).at("deleted") == json::array({first}));
    CHECK(files() == 1);
    auto text = base::read_file(first).value();
    base::write_file(first, text.insert(text.find("rabbitmq-cluster-id-"), "another-"));
    CHECK(backup({}).at("deleted").empty());
    CHECK(backup({}).at("deleted").size() == 1);
    CHECK(base::read_file(first) == text);

    CHECK(site.run({"export", first}).status == 64);
    CHECK(site.run({"export", first, "--force", "--dry-run"}).output == "would replace " + first + "\n");
    CHECK(base::read_file(first) == text);
}

TEST_CASE("a backup brings back typed bindings and deletion protection, without what clients own", "[live]")
{
    SetupVhost site;
    REQUIRE(site.run({"apply", site.file(R"(queues = [{ name = "jobs", type = "classic" }])")}).status == 0);
    site.client().bind_queue({.source = "amq.match", .destination = "jobs", .arguments = typed_headers()}, site.soon());
    auto const before = site.bindings();
    site.subscribe("amq.topic", {.name = "mine", .durable = false, .exclusive = true, .arguments = {}});
    site.subscribe("amq.topic", {.name = "", .auto_delete = true, .arguments = {}});
    bool const protects = site.manage("POST", "vhosts", "/deletion/protection", "{}").status / 100 == 2;
    auto const saved = site.run({"backup", "--dir", site.path("backups")}).output;
    site.leave();
    site.manage("DELETE", "vhosts", "/deletion/protection");
    site.cluster.remove("/api/vhosts/" + site.vhost.name());

    CHECK(site.run({"restore", saved.substr(0, saved.find('\n'))}).status == 0);
    CHECK(site.bindings() == before);
    CHECK(site.get("vhosts").value("protected_from_deletion", false) == protects);
    site.manage("DELETE", "vhosts", "/deletion/protection");
}

TEST_CASE("a policy that dead-letters waiting messages is set after their new route", "[live]")
{
    SetupVhost site;
    REQUIRE(site.run({"apply", site.file(R"(queues = [{ name = "jobs", type = "classic" }])")}).status == 0);
    site.publish("jobs", 5);
    auto const answer = site.run({"apply", site.file(R"(
exchanges = [{ name = "dlx", type = "fanout" }]
queues = [{ name = "dead", type = "classic" }]
bindings = [{ source = "dlx", destination = "dead" }]
policies = [{ name = "p", pattern = "^jobs", definition = { max-length = 1, dead-letter-exchange = "dlx" } }])"),
                                  "--yes"});
    CHECK(answer.status == 0);
    CHECK_THAT(answer.errors, Contains("max-length changes from none to 1"));
    CHECK(test::wait_until(20s, [&] {
        return site.client().declare_queue({.name = "dead", .passive = true, .arguments = {}}, site.soon()).messages ==
               4;
    }));
}
