#include "setup/export.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;

TEST_CASE("an export is told from a file with an author", "[setup]")
{
    auto const state = test::desired(R"(vhosts = ["/"]
queues = ["it's #1", 'a "#" $${b}']
bindings = [{ source = "amq.topic", destination = "it's #1", routing_key = "#" }]
parameters = [{ component = "shovel", name = "s", value = { src-uri = "amqp://a:b@h" } }])");
    auto const toml = setup::to_toml(state).text;
    CHECK(setup::is_export(toml));
    CHECK(setup::is_export(setup::to_definitions(state, "4.2.5").text));
    CHECK_FALSE(setup::is_export(toml + "# do not lower this limit\n"));
    CHECK_FALSE(setup::is_export(toml + "vhost = '${stage}'\n"));
    CHECK_FALSE(setup::is_export(toml + "users = [{ name = 'u', password_file = 'f' }]\n"));
    CHECK_FALSE(setup::is_export("queues = ['orders']\n"));
    CHECK_FALSE(setup::is_export(R"({"bindings": [], "policies": []})"));
    CHECK_FALSE(setup::is_export(setup::to_backup(state, "4.2.5", "id")));
}
