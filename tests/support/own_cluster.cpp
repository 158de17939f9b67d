#include "support/own_cluster.hpp"

#include "base/file.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace rmqha::test {
namespace {

std::string run(std::vector<std::string> const& words)
{
    auto const done = run_rmqha(words);
    CAPTURE(words, done.output, done.errors);
    REQUIRE(done.status == 0);
    return done.output;
}

} // namespace

std::string run_tool(std::string const& cluster, std::string const& node, std::vector<std::string> const& argv)
{
    std::vector<std::string> words{"cluster", "ctl", "--name", cluster, node, "--"};
    words.insert(words.end(), argv.begin(), argv.end());
    return run(words);
}

OwnCluster::OwnCluster(local::Server const& server, std::vector<std::string> const& options)
    : m_name(unique_name("own"))
{
    std::vector<std::string> words{"cluster", "up", "--name", m_name, "--wait", "10m", "--server", server.home};
    if (!std::ranges::contains(options, "--nodes")) {
        words.insert(words.end(), {"--nodes", "1"});
    }
    if (!server.chroot.empty()) {
        words.insert(words.end(), {"--chroot", server.chroot});
    }
    words.insert(words.end(), options.begin(), options.end());
    run(words);
    m_cluster = local::require_manifest(m_name);
}

OwnCluster::~OwnCluster()
{
    run_rmqha({"cluster", "down", "--name", m_name});
}

void OwnCluster::isolate(std::string const& node) const
{
    auto const file = m_cluster.folder / (node.substr(0, node.find('@')) + ".conf");
    std::istringstream lines(base::read_file(file).value());
    std::string kept;
    for (std::string line; std::getline(lines, line);) {
        if (line.find("classic_config.nodes") == std::string::npos || line.find(node) != std::string::npos) {
            kept += line + "\n";
        }
    }
    base::write_file(file, kept);
}

std::string OwnCluster::install_command(local::Server const& next) const
{
    auto const replaced = [](std::string const& key, std::string const& before, std::string const& after) {
        return fmt::format(R"(s#"{0}": "{1}"#"{0}": "{2}"#;)", key, before, after);
    };
    auto const& now = m_cluster.server;
    return fmt::format("sed -i '{}{}{}' {}", replaced("home", now.home, next.home),
                       replaced("version", now.version, next.version), replaced("chroot", now.chroot, next.chroot),
                       (m_cluster.folder / "manifest.json").string());
}

void OwnCluster::install(local::Server const& next) const
{
    base::Stop const never;
    REQUIRE(base::run({.argv = {"sh", "-c", install_command(next)}}, base::k_never, never).status == 0);
}

void OwnCluster::wipe(std::string const& node) const
{
    std::filesystem::remove_all(m_cluster.folder / "data" / node);
    std::filesystem::remove(m_cluster.folder / "data" / (node + "-feature_flags"));
}

void OwnCluster::separate() const
{
    std::vector<std::string> words{"cluster", "stop", "--name", m_name};
    for (auto const& node : m_cluster.nodes) {
        words.push_back(node.name);
    }
    run(words);
    for (auto const& node : m_cluster.nodes) {
        isolate(node.name);
        wipe(node.name);
        auto const cookie = m_cluster.folder / local::cookie_file_of(node);
        std::filesystem::remove(cookie);
        base::write_file(cookie, fmt::format("COOKIE{}", node.number), 0400);
    }
    words[1] = "restart";
    words.emplace_back("--no-wait");
    run(words);
    // One that is stopped before it has a database looks for peers at its next start: for many minutes on a busy
    // machine.
    for (auto const& node : m_cluster.nodes) {
        await_startup(node.name);
    }
}

void OwnCluster::start_alone(std::string const& node) const
{
    run({"cluster", "restart", "--name", m_name, node, "--no-wait"});
    await_startup(node);
}

void OwnCluster::await_startup(std::string const& node) const
{
    REQUIRE(wait_until(std::chrono::minutes(5), [&] {
        return run_rmqha({"cluster", "ctl", "--name", m_name, node, "--", "rabbitmqctl", "await_startup"}).status == 0;
    }));
}

} // namespace rmqha::test
