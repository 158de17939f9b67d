#pragma once

#include "base/file.hpp"
#include "support/brokers.hpp"
#include "support/temporary_folder.hpp"

#include <nlohmann/json.hpp>

#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace rmqha::test {

inline constexpr auto k_no_limit = "--delivery-limit=unlimited";

inline nlohmann::json classic_queue(nlohmann::json arguments = nlohmann::json::object())
{
    return {{"durable", true}, {"arguments", std::move(arguments)}};
}

/// A vhost of classic queues, and an empty one.
struct Migration {
    LiveCluster cluster;
    TemporaryVhost from{cluster};
    TemporaryVhost to{cluster};
    TemporaryFolder folder;

    std::vector<std::string> words(std::vector<std::string> arguments) const
    {
        arguments.insert(arguments.begin(), {"--context", cluster.name(), "--vhost", from.name()});
        return arguments;
    }
    base::Finished rmqha(std::vector<std::string> const& arguments) const { return run_rmqha(words(arguments)); }

    int declare(std::string const& vhost, std::string const& name, nlohmann::json const& queue)
    {
        return cluster.manage(1, "PUT", "/api/queues/" + vhost + "/" + name, queue.dump()).status;
    }
    nlohmann::json queue(std::string const& vhost, std::string const& name)
    {
        auto const answer = cluster.manage(1, "GET", "/api/queues/" + vhost + "/" + name);
        return answer.status == 200 ? nlohmann::json::parse(answer.body) : nlohmann::json();
    }

    std::string numbered_lines(int count) const
    {
        std::string lines;
        for (int i = 0; i < count; ++i) {
            lines += std::to_string(i) + "\n";
        }
        base::write_file(folder / "lines", lines, 0600);
        return folder / "lines";
    }
    /// Takes all messages out of the queue.
    std::size_t different_lines(std::string const& queue) const
    {
        std::istringstream output(rmqha({"consume", queue, "--idle-timeout", "5s"}).output);
        std::set<std::string> lines;
        for (std::string line; std::getline(output, line);) {
            lines.insert(line);
        }
        return lines.size();
    }
};

} // namespace rmqha::test
