#include "bundle/contents.hpp"

#include "base/units.hpp"
#include "maintenance/node_config.hpp"
#include "output/console.hpp"
#include "runner/runner.hpp"
#include "session/management.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <future>

namespace rmqha::bundle {
namespace {

/// What one host has given.
struct Host {
    runner::Runner& runner;
    std::string node;
    base::TimePoint deadline;
    base::Stop const& stop;

    /// A line that was cut in two is left out.
    std::string tail(std::string const& path, std::uint64_t most) const
    {
        std::string text;
        auto const stream = runner.read(node, path, most);
        for (std::string block; !(block = stream->next(deadline, stop)).empty();) {
            text += block;
            text.erase(0, text.size() > 2 * most ? text.size() - most : 0);
        }
        return text.size() < most ? text
                                  : text.substr(std::min(text.find('\n', text.size() - most), text.size() - 1) + 1);
    }

    /// A node that is down cannot say what it reads.
    maintenance::NodeConfig settings() const
    {
        auto const now = std::chrono::steady_clock::now();
        auto const answer = maintenance::read_node_configs(runner, {node}, now + (deadline - now) / 2, stop);
        auto const* const configs = management::value_of(answer);
        return configs != nullptr ? configs->front() : maintenance::read_config_files(runner, node, deadline, stop);
    }
};

} // namespace

void Contents::attempt(std::string const& part, std::function<void()> const& collect)
{
    m_session.console.progress("collecting " + part);
    try {
        collect();
    } catch (base::Error const& error) {
        m_missing.push_back({part, m_redactor.text(error.what())});
    }
    m_session.console.clear_progress();
}

void Contents::add_definitions(base::TimePoint deadline)
{
    attempt("definitions", [&] {
        auto const& password = m_session.credentials().password;
        m_redactor.add_secret(password == m_session.credentials().user ? "" : password);
        session::Management api(m_session, deadline);
        auto definitions = api.get_json("/api/definitions", "management API");
        m_redactor.redact(definitions);
        add("definitions.json", definitions.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
    });
}

void Contents::add_hosts(runner::Runner& runner, std::vector<std::string> const& nodes, std::uint64_t log_bytes,
                         base::TimePoint deadline)
{
    std::vector<std::function<void()>> results;
    auto const start = [&](std::string const& part, auto work, auto take) {
        results.emplace_back([this, part, take, result = std::async(std::launch::async, work).share()] {
            attempt(part, [&] { take(result.get()); });
        });
    };
    for (auto const& node : nodes) {
        Host const host{runner, node, deadline, m_session.stop};
        start(
            "settings of " + node, [host] { return host.settings(); },
            [this, node](maintenance::NodeConfig const& config) {
                std::string text;
                std::string file;
                for (auto const& setting : config.settings) {
                    text += std::exchange(file, setting.file) == setting.file ? "" : "# " + setting.file + "\n";
                    text += fmt::format("{} = {}\n", setting.key, m_redactor.setting(setting.key, setting.value));
                }
                add(fmt::format("settings/{}.conf", node), text);
                auto const leave_out = [&](auto const& other) {
                    m_left_out.push_back(fmt::format("{} of {}", m_redactor.text(other.file), node));
                };
                std::ranges::for_each(config.unchecked, leave_out);
                std::ranges::for_each(config.definitions, leave_out);
            });
        if (log_bytes == 0) {
            continue;
        }
        runner::Places places;
        attempt("log of " + node, [&] { places = runner.places(node, deadline, m_session.stop); });
        if (places.log.empty()) {
            continue;
        }
        start(
            "log of " + node, [host, places, log_bytes] { return host.tail(places.log, log_bytes); },
            [this, node](std::string const& text) { add(fmt::format("logs/{}.log", node), text); });
        if (!places.outputs.empty()) { // what has kept it from beginning a log; often there is none
            start(
                "output of " + node,
                [host, places, log_bytes] {
                    try {
                        return host.tail(places.outputs.front(), log_bytes / 10 + 1);
                    } catch (base::Error const&) {
                        return std::string();
                    }
                },
                [this, node](std::string const& text) {
                    if (!text.empty()) {
                        add(fmt::format("logs/{}.log.output", node), text);
                    }
                });
        }
    }
    for (auto const& result : results) {
        result();
    }
}

std::vector<File> Contents::files()
{
    std::string readme = fmt::format(
        "Made by `rmqha monitor bundle` at {}. To read the logs: rmqha failover diagnose BUNDLE\n\n"
        "Passwords, hashes, tokens, cookies and keys are replaced by ***. No queue was read, but logs can quote\n"
        "messages, and all files name hosts, users and queues.\n\n",
        base::format_time(m_session.clock.wall()));
    auto files = std::move(m_files);
    for (auto& file : files) {
        file.text =
            m_redactor.text(file.text, file.path.starts_with("logs/") ? Redactor::Text::log : Redactor::Text::own);
        readme += fmt::format("{} ({})\n", file.path, base::format_size(file.text.size()));
    }
    for (auto const& [part, reason] : m_missing) {
        readme += m_redactor.text(fmt::format("missing: {}: {}\n", part, reason));
    }
    for (auto const& file : m_left_out) {
        readme += fmt::format("left out: {}\n", file);
    }
    files.insert(files.begin(), {"README.txt", readme});
    return files;
}

} // namespace rmqha::bundle
