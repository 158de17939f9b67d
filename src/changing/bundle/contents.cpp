#include "bundle/contents.hpp"

#include "base/units.hpp"
#include "incident/log_source.hpp"
#include "maintenance/node_config.hpp"
#include "output/console.hpp"
#include "runner/runner.hpp"
#include "session/management.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <future>

namespace rmqha::bundle {
namespace {

struct LogTail {
    std::string text{};
    std::optional<base::Error> problem{}; ///< why it is not all
};

/// A line that was cut in two is left out.
LogTail tail_of_log(logs::Fetch const& fetch, std::uint64_t most, logs::LogReader::Patience patience)
{
    LogTail tail;
    auto& text = tail.text;
    try {
        for (std::string block; !(block = fetch(patience.deadline, patience.stop)).empty();) {
            text += block;
            text.erase(0, text.size() > 2 * most ? text.size() - most : 0);
        }
    } catch (base::Error const& error) {
        tail.problem = error;
    }
    if (text.size() >= most) {
        text.erase(0, std::min(text.find('\n', text.size() - most), text.size() - 1) + 1);
    }
    return tail;
}

/// ", FIRST to LAST"; empty if it has no messages.
std::string period_of(std::string const& log)
{
    logs::Streams streams([](logs::Entry const&, std::size_t) {}, {});
    streams.take(log);
    streams.end();
    auto const first = streams.all().empty() ? std::nullopt : streams.all().front().scanner.first();
    auto const last = first ? streams.all().back().scanner.last() : std::nullopt;
    return last ? fmt::format(", {} to {}", base::format_time(*first), base::format_time(*last)) : "";
}

struct NodeSettings {
    maintenance::NodeConfig config;
    std::string lack_of_memory{}; ///< why only its usual file was read
};

/// A node that is down cannot say what it reads.
NodeSettings settings_of_node(runner::Runner& runner, std::string const& node, base::TimePoint deadline,
                              base::Stop const& stop)
{
    auto const now = std::chrono::steady_clock::now();
    auto const answer = maintenance::read_node_configs(runner, {node}, now + (deadline - now) / 2, stop);
    if (auto const* const configs = management::value_of(answer)) {
        return {configs->front()};
    }
    return {maintenance::read_config_files(runner, node, deadline, stop), runner.lack_of_memory(node, deadline, stop)};
}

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

void Contents::add_hosts(std::shared_ptr<runner::Runner> const& runner, std::vector<std::string> const& nodes,
                         std::uint64_t log_bytes, base::TimePoint deadline)
{
    std::vector<std::future<NodeSettings>> configs;
    for (auto const& node : nodes) {
        configs.push_back(
            std::async(std::launch::async, [&] { return settings_of_node(*runner, node, deadline, m_session.stop); }));
    }
    if (log_bytes > 0) {
        add_logs(runner, nodes, log_bytes, deadline);
    }
    for (std::size_t i = 0; auto const& node : nodes) {
        attempt("settings of " + node, [&] {
            auto const [config, lack] = configs[i++].get();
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
            if (!lack.empty()) {
                throw base::Error(base::ExitCode::partial, "only rabbitmq.conf was read, without rabbitmqctl: " + lack);
            }
        });
    }
}

void Contents::add_logs(std::shared_ptr<runner::Runner> const& runner, std::vector<std::string> const& nodes,
                        std::uint64_t bytes, base::TimePoint deadline)
{
    logs::LogReader::Patience const patience{deadline, m_session.stop};
    auto const inputs = incident::logs_of(runner, nodes, {.bytes = bytes}, patience);
    std::vector<std::future<LogTail>> tails;
    for (auto const& input : inputs) {
        tails.push_back(std::async(std::launch::async, [&] {
            return tail_of_log(input.fetch, input.is_output ? bytes / 10 + 1 : bytes, patience);
        }));
    }
    std::map<std::string, int> outputs;
    for (std::size_t i = 0; auto const& input : inputs) {
        attempt("log of " + input.node, [&] {
            auto tail = tails[i++].get();
            auto path = fmt::format("logs/{}.log", input.node);
            if (input.is_output && !tail.text.empty()) {
                auto const number = ++outputs[input.node];
                add(path + ".output" + (number > 1 ? std::to_string(number) : ""), std::move(tail.text));
            } else if (!input.is_output && (!tail.problem || !tail.text.empty())) {
                m_periods[path] = period_of(tail.text);
                add(path, std::move(tail.text));
            }
            if (tail.problem && !input.is_output) {
                throw base::Error(*tail.problem);
            }
        });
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
        readme += fmt::format("{} ({}{})\n", file.path, base::format_size(file.text.size()), m_periods[file.path]);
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
