#include "setup/diff.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;

namespace {

setup::SetupComparison diff_files(std::string const& before, std::string const& after)
{
    return setup::diff_of(setup::parse_setup(before, {.path = "a.toml"}),
                          setup::parse_setup(after, {.path = "b.toml"}));
}

} // namespace

TEST_CASE("a diff finds the same in both directions", "[setup]")
{
    auto const* const bare = "vhosts = [\"v\"]\nusers = [\"u\"]";
    for (auto const* const other :
         {"vhosts = [{ name = \"v\", default_queue_type = \"quorum\" }]\nusers = [\"u\"]",
          "vhosts = [{ name = \"v\", limits = { max-queues = 1 } }]\nusers = [\"u\"]",
          "vhosts = [{ name = \"v\", protected_from_deletion = true }]\nusers = [\"u\"]",
          "vhosts = [\"v\"]\nusers = [{ name = \"u\", tags = [\"administrator\"] }]",
          "vhosts = [\"v\"]\nusers = [{ name = \"u\", plain_text_password = \"p\" }]", "users = [\"u\"]",
          "vhosts = [\"v\"]\nusers = [\"u\"]\nexchanges = [\"e\"]",
          "vhosts = [\"v\"]\nusers = [\"u\"]\npermissions = [{ user = \"u\", vhost = \"other-*\" }]",
          "vhosts = [\"v\"]\nusers = [\"u\"]\npolicies = [{name=\"p\", pattern=\"\", definition={expires=1}}]"}) {
        INFO(other);
        for (auto const& compared : {diff_files(bare, other), diff_files(other, bare)}) {
            CHECK(compared.plan.changes.size() + compared.policies.changes.size() == 1);
            CHECK(compared.plan.obstacles.empty());
        }
        CHECK(diff_files(other, other).empty());
    }
}

TEST_CASE("a diff ignores how defaults are spelt, and what clients own", "[setup]")
{
    CHECK(diff_files(R"(vhosts = ["/", { name = "q", default_queue_type = "quorum" }]
queues = ["a", { name = "b", vhost = "q" }, "amq.gen-1", { name = "c", arguments = { n = 2.0 } }])",
                     R"(vhosts = [{ name = "/", default_queue_type = "classic", description = "", tags = [] },
          { name = "q", default_queue_type = "quorum", protected_from_deletion = false }]
queues = [{ name = "a", type = "quorum" }, { name = "b", vhost = "q", type = "quorum" },
          { name = "c", type = "quorum", arguments = { n = 2 } }])")
              .empty());
}
