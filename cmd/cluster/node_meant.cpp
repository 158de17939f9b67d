#include "cmd/cluster/node_meant.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/cli/runner.hpp"
#include "runner/host_access.hpp"
#include "runner/ssh.hpp"

#include "health/named_node.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

std::string node_meant(Context& context, std::vector<std::string> const& names, std::string const& word)
{
    auto const& settings = context.settings();
    if (runs_local_cluster(context)) {
        auto cluster = local::require_manifest(settings.context);
        return local::find_node(cluster, word).name;
    }
    constexpr auto* k_letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-.@";
    if (word.empty() || word.starts_with('-') || word.find_first_not_of(k_letters) != std::string::npos) {
        throw base::Error(base::ExitCode::usage, fmt::format("\"{}\" is not a node name", word),
                          "Give the node's Erlang name or its host: rabbit@rabbit4, rabbit4");
    }
    std::vector<std::string> meant;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (names[i] == word) {
            return word;
        }
        if (health::may_mean(word, names[i]) || health::may_mean(word, config::label(settings.nodes.at(i)))) {
            meant.push_back(names[i]);
        }
    }
    if (meant.size() > 1) {
        throw base::Error(base::ExitCode::data, fmt::format("\"{}\" may be any of {}", word, fmt::join(meant, ", ")),
                          "Use the full name.");
    }
    return !meant.empty()                        ? meant.front()
           : word.find('@') != std::string::npos ? word
                                                 : runner::node_name({.host = word}, runner::own_host_name());
}

} // namespace rmqha::cmd
