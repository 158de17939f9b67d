#include "base/file.hpp"
#include "config/node.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>

using namespace rmqha;

namespace {

/// The cluster under test with a user guest, and a context that logs in as it.
class FreshCluster {
public:
    FreshCluster()
    {
        put("/api/users/guest", R"({"password":"guest","tags":"administrator"})");
        base::write_file(folder / "config.toml",
                         fmt::format("[contexts.fresh]\nnode = \"{}\"\n", config::to_text(cluster.node(1))));
    }
    FreshCluster(FreshCluster const&) = delete;
    FreshCluster& operator=(FreshCluster const&) = delete;
    ~FreshCluster()
    {
        for (auto const* const user : {"guest", "admin", "monitor"}) {
            cluster.manage(1, "DELETE", std::string("/api/users/") + user);
        }
    }

    void put(std::string const& path, std::string const& body)
    {
        REQUIRE(cluster.manage(1, "PUT", path, body).status == 201);
    }
    std::string get(std::string const& path) { return cluster.manage(1, "GET", path).body; }
    bool has_guest() { return cluster.manage(1, "GET", "/api/users/guest").status == 200; }

    base::Finished secure(std::vector<std::string> words) const
    {
        words.insert(words.begin(), {"--config", (folder / "config.toml").string(), "--context", "fresh", "--yes",
                                     "cluster", "secure", "--dir", folder.path().string()});
        return test::run_rmqha(words);
    }

    test::LiveCluster cluster;
    test::TemporaryFolder folder;
};

} // namespace

TEST_CASE("secure leaves existing users as they are, and the context with a login", "[live][main][once]")
{
    FreshCluster fresh;
    fresh.put("/api/users/monitor", R"({"password":"long-enough-9384","tags":"monitoring,policymaker"})");
    fresh.put("/api/permissions/%2F/monitor", R"({"configure":"^aliveness","write":".*","read":".*"})");
    auto const monitor = [&] { return fresh.get("/api/users/monitor") + fresh.get("/api/users/monitor/permissions"); };
    auto const before = monitor();

    base::write_file(fresh.folder / "guest.password", "guest\n");
    CHECK(fresh.secure({"--admin", "guest"}).status == 1); // guest is a finding still
    REQUIRE(fresh.has_guest());

    auto const secured = fresh.secure({});
    INFO(secured.output << secured.errors);
    CHECK(secured.status == 0);
    CHECK_FALSE(fresh.has_guest());
    CHECK(monitor() == before);
    CHECK(fresh.secure({"--check"}).status == 0);
}
