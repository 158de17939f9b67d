#include "base/error.hpp"
#include "setup/mistakes.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;

namespace {

/// The keys that applying the file needs for --accept.
std::string needed_keys(std::string const& file, std::string const& cluster = "", setup::MistakeOptions options = {})
{
    auto const actual = test::cluster_with("vhosts = ['/']\n" + cluster);
    auto compared = setup::compare_setups(test::desired("vhosts = ['/']\n" + file), actual, {});
    setup::check_for_mistakes(compared, actual, options);
    std::string keys;
    for (auto const& one : compared.consequences.objections) {
        keys += one.key;
    }
    return keys;
}

} // namespace

TEST_CASE("a new argument or tag that looks misspelt is refused", "[setup]")
{
    std::string const file = GENERATE("queues = [{ name = 'q', arguments = { x-dead-letter-exchnage = 'e' } }]",
                                      "queues = [{ name = 'q', arguments = { max-length = 5 } }]",
                                      "exchanges = [{ name = 'e', arguments = { alternate-exchnage = 'e' } }]",
                                      "users = [{ name = 'u', tags = ['adminstrator'] }]");
    CHECK_THROWS_AS(needed_keys(file), base::Error);
    CHECK(needed_keys(file, file).empty());
    CHECK(needed_keys(file, "", {.allow_unknown = true}).empty());
}

TEST_CASE("a new setting that loses messages or has no effect needs consent", "[setup]")
{
    std::string const policy = "policies = [{ name = 'p', pattern = '', ";
    std::string const queue = "queues = [{ name = 'q', type = 'quorum', arguments = { x-dead-letter-exchange = 'e'";
    auto const at_least_once = queue + ", x-dead-letter-strategy = 'at-least-once' } }]";
    std::string const exchange = "exchanges = ['e']\n";
    CHECK(needed_keys(queue + " } }]") == "dead-letters");
    CHECK(needed_keys(exchange + queue + " } }]").empty());
    CHECK(needed_keys(at_least_once, exchange) == "dead-letter-strategy");
    CHECK(needed_keys(at_least_once, exchange + policy + "definition = { overflow = 'reject-publish' } }]").empty());
    std::string const overflow = "definition = { overflow = 'reject-publish-dlx' } }]";
    CHECK(needed_keys(policy + overflow) == "overflow");
    CHECK(needed_keys(policy + "apply_to = 'classic_queues', " + overflow).empty());
    CHECK(needed_keys(policy + "priority = 1, " + overflow, policy + overflow).empty());
}
