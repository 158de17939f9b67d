#include "workload/usage.hpp"

#include "base/error.hpp"
#include "base/process.hpp"
#include "http/transport.hpp"
#include "management/answer.hpp"
#include "management/client.hpp"

#include <algorithm>

namespace rmqha::workload {
namespace {

constexpr auto k_usage_time = std::chrono::seconds(5);

} // namespace

UsageSampler::UsageSampler(World world)
    : m_world(world),
      m_transport(http::make_curl_transport()),
      m_client(std::make_unique<management::Client>(
          world.settings.nodes,
          management::Access{world.credentials, world.settings.tls, world.settings.connection_timeout},
          management::Client::World{*m_transport, world.stop, world.clock}))
{
}

UsageSampler::~UsageSampler() = default;

void UsageSampler::add(std::string const& who, char const* what, std::uint64_t amount)
{
    auto const same = [&](auto const& usage) { return usage.who == who && usage.what == what; };
    auto known = std::ranges::find_if(m_usages, same);
    if (known == m_usages.end()) {
        known = m_usages.insert(known, {.who = who, .what = what, .samples = {}});
    }
    known->samples.push_back(amount);
}

void UsageSampler::look()
{
    auto const own = base::own_usage();
    add(k_client, "memory", own.memory);
    add(k_client, "descriptors", own.descriptors);
    try {
        auto const nodes =
            management::read_nodes(m_client->get(management::path::k_nodes, m_world.clock.now() + k_usage_time));
        auto const* const problem = management::problem_of(nodes);
        m_problem = problem != nullptr ? problem->reason : "";
        if (auto const* const list = management::value_of(nodes)) {
            for (auto const& node : *list) {
                if (node.running && node.memory_used && node.fds_used) {
                    add(node.name, "memory", *node.memory_used);
                    add(node.name, "descriptors", *node.fds_used);
                }
            }
        }
    } catch (base::Error const& error) { // nobody answers, as may be in a run with faults
        m_problem = error.what();
    }
}

} // namespace rmqha::workload
