#include "random_setup.hpp"

#include "base/file.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/running_rmqha.hpp"
#include "support/temporary_folder.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <filesystem>
#include <random>

using namespace rmqha;

namespace {

/// `rmqha setup` with the whole cluster under test, which has at the end what it had at first.
class Setups {
public:
    Setups() { REQUIRE(run({"export", start(), "--password-hashes"}).status == 0); }
    Setups(Setups const&) = delete;
    Setups& operator=(Setups const&) = delete;
    ~Setups()
    {
        CHECK(run({"apply", start(), "--prune-cluster", "--replace", "--yes", "--accept", "policy-tie"}).status == 0);
    }

    base::Finished run(std::vector<std::string> const& arguments) const
    {
        std::vector<std::string> all{"--context", cluster.name(), "setup"};
        all.insert(all.end(), arguments.begin(), arguments.end());
        return test::run_rmqha(all);
    }

    std::string file(std::string const& name, std::string const& text) const
    {
        auto path = (folder.path() / name).string();
        base::write_file(path, text);
        return path;
    }

    /// With internal exchanges, which the broker does not export.
    nlohmann::json definitions()
    {
        auto all = get("/api/definitions");
        for (auto const& exchange : get("/api/exchanges?disable_stats=true&columns=name,vhost,type,durable,auto_delete,"
                                        "internal,arguments")) {
            if (exchange["internal"] == true) {
                all["exchanges"].push_back(exchange);
            }
        }
        return all;
    }

    int login(std::string const& user, std::string const& password) const
    {
        base::Stop stop;
        base::SystemClock const clock;
        auto const transport = http::make_curl_transport();
        auto const results = transport->perform(
            {{.url = cluster.management_url(1) + "/api/whoami", .credentials = {.user = user, .password = password}}},
            clock.now() + std::chrono::minutes(1), stop);
        auto const* const response = std::get_if<http::Response>(&results.front());
        return response == nullptr ? 0 : response->status;
    }

    test::LiveCluster cluster;
    test::TemporaryFolder folder;

private:
    nlohmann::json get(std::string const& path) { return nlohmann::json::parse(cluster.manage(1, "GET", path).body); }

    std::string start() const { return (folder.path() / "start.toml").string(); }
};

} // namespace

TEST_CASE("a file sets a cluster up, and a second run changes nothing", "[live][main]")
{
    Setups setups;
    setups.file("app.password", "s3cret\n");
    auto const file = setups.file("shop.toml", R"(
vhost = "shop"
vhosts = [{ name = "shop", limits = { max-queues = 5 } }]
users = [{ name = "app", tags = ["management"], password_file = "app.password" }]
permissions = [{ user = "app", vhost = "sh*", read = ".*" }]
exchanges = [{ name = "events", type = "topic" }]
queues = [{ name = "invoices", type = "quorum" }, "${other}"]
bindings = [{ source = "events", destination = "invoices", routing_key = "order.*" }]
policies = [{ name = "length", pattern = "^inv", definition = { max-length = 10 } }]
)");
    CHECK(setups.run({"plan", file, "--set", "other=jobs"}).status == 1);
    auto answer = setups.run({"apply", file, "--set", "other=jobs"});
    INFO(answer.output << answer.errors);
    CHECK(answer.status == 0);
    CHECK_THAT(answer.output,
               Catch::Contains("queue \"jobs\" in vhost \"shop\": created") && !Catch::Contains("s3cret"));
    CHECK(setups.login("app", "s3cret") == 200);
    answer = setups.run({"plan", file, "--set", "other=jobs"});
    CHECK(answer.status == 0);
    CHECK(answer.output == "nothing to change\n");

    answer = setups.run({"apply",
                         setups.file("less.toml", "vhosts = [\"shop\"]\nqueues = [{ name = \"invoices\", "
                                                  "vhost = \"shop\", type = \"classic\" }]"),
                         "--prune", "--yes"});
    CHECK(answer.status == 3);
    CHECK_THAT(answer.output, Catch::Contains("queue \"jobs\" in vhost \"shop\": deleted") &&
                                  Catch::Contains("cannot be changed: type \"quorum\" -> \"classic\""));
}

TEST_CASE("who deletes queues has its own permissions back, also when it is stopped half-way", "[live]")
{
    Setups setups;
    auto const password = setups.file("keeper.password", "s3cret");
    std::string queues;
    for (int i = 0; i < 500; ++i) {
        queues += "{ name = 'q" + std::to_string(i) + "', type = 'classic' },";
    }
    std::string const users = R"(vhost = "shop"
vhosts = ["shop"]
users = [{ name = "keeper", tags = ["administrator"], password_file = "keeper.password" }]
permissions = [{ user = "keeper", vhost = "shop", read = ".*" }]
)";
    auto const full = setups.run({"apply", setups.file("full.toml", users + "queues = [" + queues + "]\n")});
    INFO(full.output << full.errors);
    REQUIRE(full.status == 0);
    auto const may_configure = [&] {
        return nlohmann::json::parse(setups.cluster.manage(1, "GET", "/api/permissions/shop/keeper").body)
            .at("configure");
    };
    REQUIRE(may_configure().get<std::string>().empty());

    test::RunningRmqha applying({"--context", setups.cluster.name(), "--user", "keeper", "--password-file", password,
                                 "setup", "apply", setups.file("less.toml", users + "queues = []\n"), "--prune",
                                 "--yes"},
                                setups.folder.path());
    CHECK(test::wait_until(std::chrono::minutes(1), [&] { return may_configure() == ".*" || applying.status(); }));
    applying.signal(SIGINT);
    CHECK(applying.wait(std::chrono::minutes(2)).has_value());
    INFO(applying.errors());
    CHECK(may_configure().get<std::string>().empty());
}

TEST_CASE("random set-ups are reached from each other", "[live]")
{
    Setups setups;
    constexpr unsigned k_seed = 23;
    constexpr int k_rounds = 8;
    std::mt19937 random(k_seed); // NOLINT(cert-msc32-c,cert-msc51-cpp): the same each time
    for (int round = 0; round < k_rounds; ++round) {
        auto const user = setups.cluster.credentials().user;
        auto wanted = test::random_setup(random, user, setups.cluster.version());
        auto const file = setups.file("wanted.json", wanted.dump());
        for (auto const& vhost : wanted["vhosts"]) {
            if (vhost["name"] == "v1") { // the file gives its creator no permissions in it, so apply gives all
                wanted["permissions"].push_back(
                    {{"user", user}, {"vhost", "v1"}, {"configure", ".*"}, {"write", ".*"}, {"read", ".*"}});
            }
        }
        auto const answer = setups.run({"apply", file, "--prune-cluster", "--replace", "--yes", "--accept",
                                        "policy-tie,dead-letters,dead-letter-exchange,alternate-exchange"});
        INFO("round " << round << "\n" << answer.errors);
        REQUIRE(answer.status == 0);
        CHECK(nlohmann::json::diff(test::comparable(setups.definitions()), test::comparable(wanted)) ==
              nlohmann::json::array());
        CHECK(setups.run({"plan", file, "--prune-cluster"}).output == "nothing to change\n");
    }
    auto const copy = (setups.folder.path() / "copy.toml").string();
    REQUIRE(setups.run({"export", copy, "--password-hashes"}).status == 0);
    CHECK(setups.run({"diff", copy, setups.cluster.name()}).status == 0);
}

TEST_CASE("a backup restores an emptied cluster", "[live]")
{
    Setups setups;
    std::mt19937 random(1); // NOLINT(cert-msc32-c,cert-msc51-cpp): the same each time
    auto const& user = setups.cluster.credentials().user;
    auto const file = setups.file("full.json", test::random_setup(random, user, setups.cluster.version()).dump());
    REQUIRE(setups.run({"apply", file, "--prune-cluster", "--replace", "--yes", "--accept", "policy-tie,dead-letters"})
                .status == 0);
    auto const full = test::comparable(setups.definitions());
    auto const folder = (setups.folder.path() / "backups").string();
    REQUIRE(setups.run({"backup", "--dir", folder}).status == 0);
    auto const saved = setups.run({"backup", "--dir", folder, "--keep", "1"});
    REQUIRE(saved.status == 0);
    auto const path = saved.output.substr(0, saved.output.find('\n'));
    CHECK(std::distance(std::filesystem::directory_iterator(folder), {}) == 1);
    CHECK_FALSE(base::readable_by_others(path));

    auto const other =
        setups.file("other.json", R"({"vhosts":["/"],"queues":["other"],"users":[],"exchanges":[],"bindings":[],
"global_parameters":[],"policies":[],"parameters":[]})");
    REQUIRE(setups.run({"apply", other, "--prune-cluster", "--yes", "--accept", "policy-tie"}).status == 0);
    CHECK_THAT(setups.run({"restore", path}).errors, Catch::Contains("the cluster is not empty: queue \"other\""));
    REQUIRE(setups.run({"apply", setups.file("no-queues.toml", "vhosts = [\"/\"]\nqueues = []"), "--prune", "--yes"})
                .status == 0);
    auto const answer = setups.run({"restore", path});
    INFO(answer.output << answer.errors);
    CHECK(answer.status == 0);
    CHECK(nlohmann::json::diff(test::comparable(setups.definitions()), full) == nlohmann::json::array());
}

TEST_CASE("a fresh cluster is made safe without locking anybody out", "[live][main]")
{
    Setups setups;
    REQUIRE(
        setups.cluster.manage(1, "PUT", "/api/users/guest", R"({"password":"guest","tags":"administrator"})").status ==
        201);
    auto const secure = [&setups](std::vector<std::string> more) {
        std::vector<std::string> all{"--context", setups.cluster.name(), "cluster", "secure"};
        all.insert(all.end(), more.begin(), more.end());
        return test::run_rmqha(all);
    };
    CHECK(secure({"--check"}).status == 1);
    auto const folder = (setups.folder.path() / "passwords").string();
    auto answer = secure({"--dir", folder, "--yes"});
    INFO(answer.output << answer.errors);
    CHECK(answer.status == 0);
    CHECK_THAT(answer.output, Catch::Contains("user \"guest\": deleted"));
    CHECK(setups.login("guest", "guest") == 401);
    CHECK(secure({"--check"}).status == 0);
    answer = secure({"--dir", folder, "--yes"});
    CHECK(answer.status == 0);
    CHECK_THAT(answer.output, !Catch::Contains("made"));
    CHECK(test::wait_until(std::chrono::minutes(1), [&] { // each node has to learn of the new user
        answer = test::run_rmqha({"--context", setups.cluster.name(), "--user", "monitor", "--password-file",
                                  folder + "/monitor.password", "monitor", "status"});
        return answer.status == 0;
    }));
    INFO(answer.output << answer.errors);
    CHECK(answer.status == 0);
}
