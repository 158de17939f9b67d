// The manual's page on the life of a cluster, typed as it stands.
#include "live/manual_commands.hpp"
#include "live/remote_hosts.hpp"

#include "base/file.hpp"
#include "base/shell.hpp"
#include "local/plan.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"

#include <fmt/format.h>

#include <chrono>
#include <regex>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

/// Of the file, after a command.
struct Edit {
    char const* after;
    char const* from;
    char const* to;
};

std::string replaced(std::string const& text, std::string const& pattern, std::string const& by)
{
    return std::regex_replace(text, std::regex(pattern), by);
}

/// Four hosts with RabbitMQ newly installed, which the page calls rabbit1 to rabbit4.
class Hosts {
public:
    Hosts()
    {
        m_own.separate();
        for (auto const& node : m_own.cluster().nodes) { // packages enable no plugins
            CAPTURE(node.name);
            REQUIRE(test::wait_until(5min, [&] {
                return test::run_rmqha({"cluster", "ctl", "--name", m_own.name(), node.name, "--", "rabbitmq-plugins",
                                        "disable", "--all"})
                           .status == 0;
            }));
        }
        auto const options = m_hosts.options();
        for (auto word = options.begin(); word != options.end(); ++word) {
            if (*word == "--node") {
                m_nodes.push_back(*++word);
            } else if (*word == "--runner-ssh-config") {
                m_ssh_config = *++word;
            }
        }
    }

    /// A file of the page, for these hosts.
    std::string file(std::string text) const
    {
        for (std::size_t i = 0; i < m_nodes.size(); ++i) {
            text = replaced(text, fmt::format("\"rabbit{}\"", i + 1), fmt::format("\"{}\"", m_nodes[i]));
        }
        return replaced(text, "user = \"admin\"",
                        fmt::format("kind = \"ssh\"\nssh_config = \"{}\"\nlog_folder = \"{}\"", m_ssh_config, logs()));
    }

    /// A command of the page, for these hosts and the release that follows theirs.
    std::string command(std::string text) const
    {
        for (std::size_t i = 0; i < m_nodes.size(); ++i) {
            text = replaced(text, fmt::format("node=rabbit{}", i + 1),
                            fmt::format("node={}", base::shell_word(m_nodes[i])));
        }
        text = replaced(text, "user=ops", fmt::format("user={} password_file={}", local::k_user, password()));
        text = replaced(text, "runner.user=admin",
                        fmt::format("runner.kind=ssh runner.ssh_config={} runner.log_folder={}", m_ssh_config, logs()));
        auto const next = test::server_of("3.10");
        auto const hook = text.find("--hook ");
        return replaced(text.substr(0, hook), "--to 4.2", "--to " + next.version) +
               (hook == std::string::npos ? "" : "--hook " + base::shell_word(m_own.install_command(next)));
    }

private:
    std::string logs() const { return (m_own.cluster().folder / "log").string(); }
    std::string password() const { return (m_own.cluster().folder / local::k_password_file).string(); }

    test::OwnCluster m_own{test::server_under_test(), {"--nodes", "4"}};
    test::RemoteHosts m_hosts{{m_own.cluster()}};
    std::vector<std::string> m_nodes;
    std::string m_ssh_config;
};

} // namespace

TEST_CASE("the manual's page leads from three new hosts through the life of a cluster", "[.life]")
{
    auto const form = test::manual_part("rmqha-cluster", "## form", "## dissolve");
    auto const commands = test::commands_in(test::manual_part("rmqha-cluster", "# THE LIFE OF A CLUSTER", "# FILES"));
    REQUIRE(commands.size() > 10);

    Hosts const hosts;
    test::TemporaryFolder const folder;
    auto const file = folder / "prod.toml";
    auto const begin = form.find("```\n") + 4;
    auto text = form.substr(begin, form.find("```", begin) - begin);
    base::write_file(file, hosts.file(text));
    for (auto const& [shown, answer] : commands) {
        auto const done = test::type_in(folder.path(), hosts.command(shown));
        CAPTURE(shown, done.output, done.errors);
        REQUIRE(done.status == 0);
        // What the page leaves to an editor.
        for (auto const& [after, from, to] :
             {Edit{"cluster status", "\"rabbit3\"", R"("rabbit3", "rabbit4")"},
              Edit{"forget rabbit3", "\"rabbit3\", ", ""}, Edit{"revive rabbit2", "0\\.6", "0.5"}}) {
            text = shown.ends_with(after) ? replaced(text, from, to) : text;
        }
        base::write_file(file, hosts.file(text));
        for (auto const& line : answer) {
            CHECK_THAT(done.errors + done.output, Contains(replaced(line, "rabbit@(rabbit\\d)", "$1@localhost")));
        }
    }
}
