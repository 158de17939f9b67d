#include "maintenance/brokers.hpp"

#include "audit/environment.hpp"
#include "base/error.hpp"
#include "http/transport.hpp"

namespace rmqha::maintenance {
namespace {

using namespace std::chrono_literals;

constexpr auto k_broker_time = 20s; // as long as `failover can-stop` has

} // namespace

std::optional<std::string> ask_for_partition_handling(runner::Runner& runner, std::string const& node,
                                                      base::TimePoint deadline, base::Stop const& stop)
{
    try {
        auto const told = runner.run(
            node, {.argv = {"rabbitmqctl", "environment", "--formatter", "json"}, .input = {}, .deadline = deadline},
            stop);
        return told.status == 0 ? audit::parse_environment(told.output, node).partition_handling : std::nullopt;
    } catch (base::Error const&) { // then it is not known, and counts as such
        return std::nullopt;
    }
}

safety::StopFacts Brokers::ask()
{
    m_options.deadline = m_world.clock.now() + k_broker_time;
    auto facts = safety::collect_stop_facts(m_options, m_world.transport, m_world.stop);
    facts.snapshot.taken = m_world.clock.wall();
    auto const* const khepri = value_of(facts.snapshot.khepri);
    auto const& running = facts.snapshot.running;
    if (!m_asked && !(khepri != nullptr && *khepri) && !running.empty()) {
        m_asked = true;
        m_partition_handling = ask_for_partition_handling(m_world.runner, *running.begin(),
                                                          m_world.clock.now() + k_broker_time, m_world.stop);
    }
    facts.partition_handling = m_partition_handling;
    return facts;
}

void Brokers::disconnect()
{
    m_world.transport.disconnect();
}

} // namespace rmqha::maintenance
