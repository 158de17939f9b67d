#include "workload/nodes.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "management/answer.hpp"
#include "management/client.hpp"

#include <fmt/format.h>

namespace rmqha::workload {

namespace {

std::optional<std::uint64_t> free_files_of(management::Node const& node)
{
    return node.fds_total && node.fds_used && *node.fds_total >= *node.fds_used
               ? std::optional(*node.fds_total - *node.fds_used)
               : std::nullopt;
}

} // namespace

Nodes ask_nodes(session::Session& session, base::Stop const& stop, base::TimePoint deadline)
{
    Nodes result;
    auto const& settings = session.settings();
    auto const transport = http::make_curl_transport();
    management::Client client(settings.nodes, {session.credentials(), settings.tls, settings.connection_timeout},
                              {*transport, stop, session.clock});
    try {
        auto const nodes = management::read_nodes(client.get(management::path::k_nodes, deadline));
        if (auto const* const problem = management::problem_of(nodes)) {
            result.problem = fmt::format("{} reports: {}", client.asked(), problem->reason);
            return result;
        }
        for (auto const& node : *management::value_of(nodes)) {
            if (!node.running) {
                continue;
            }
            auto const path = management::memory_path(node.name);
            auto const memory = management::read_node_memory(client.get(path, deadline));
            if (auto const* const known = management::value_of(memory)) {
                result.nodes[node.name] = {.memory = *known, .free_files = free_files_of(node)};
            } else {
                result.problem = fmt::format("{}: {}", node.name, management::problem_of(memory)->reason);
            }
        }
    } catch (base::Error const& error) {
        result.problem = error.what();
    }
    return result;
}

} // namespace rmqha::workload
