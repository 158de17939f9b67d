#include "bench/dialling.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::bench {

using namespace std::chrono_literals;

namespace {

constexpr auto k_shortest_pause = 1ms;
constexpr auto k_longest_pause = 500ms;
constexpr auto k_quarantine = 5s; // a node that failed comes after the others for so long

} // namespace

Dialling::Dialling(config::Settings const& settings, client::Dial dial, base::Clock& clock)
    : m_settings(settings), m_dial(std::move(dial)), m_clock(clock)
{
}

std::vector<config::Node> Dialling::order()
{
    std::lock_guard const lock(m_mutex);
    std::vector<client::Candidate> candidates;
    for (auto const& node : m_settings.nodes) {
        auto const failed = m_failed.find(config::label(node));
        candidates.push_back(
            {.node = node, .available = failed == m_failed.end() || m_clock.now() - failed->second > k_quarantine});
    }
    auto const strategy =
        m_settings.strategy == config::Strategy::health_based ? config::Strategy::round_robin : m_settings.strategy;
    std::vector<config::Node> nodes;
    for (auto const index : client::selection_order(candidates, strategy, m_rotation, m_random)) {
        nodes.push_back(m_settings.nodes[index]);
    }
    return nodes;
}

void Dialling::note(client::Attempt const& attempt)
{
    std::lock_guard const lock(m_mutex);
    if (attempt.failure) {
        m_failed[config::label(attempt.node)] = m_clock.now();
    } else {
        m_failed.erase(config::label(attempt.node));
    }
}

client::Attempt Dialling::try_node(config::Node const& node, Client& client, base::Stop const& stop) const
{
    auto const deadline = m_clock.now() + m_settings.connection_timeout;
    auto attempt = m_dial(node, deadline, stop);
    if (!attempt.failure) {
        try {
            attempt.channel->listen(&client);
            client.prepare(*attempt.channel, attempt.server->frame_max, deadline);
        } catch (amqp::Failure const& failure) {
            attempt.channel.reset();
            attempt.failure = failure;
        }
    }
    return attempt;
}

client::Attempt Dialling::connect(Client& client, bool again, base::Stop const& stop)
{
    base::milliseconds pause = k_shortest_pause;
    for (int round = 1;; ++round) {
        std::vector<client::Attempt> failed;
        for (auto const& node : order()) {
            auto attempt = try_node(node, client, stop);
            note(attempt);
            if (!attempt.failure) {
                return attempt;
            }
            failed.push_back(std::move(attempt));
        }
        bool const hopeless =
            std::ranges::all_of(failed, [](auto const& one) { return one.failure->retry() == amqp::Retry::never; });
        bool const enough = !again && m_settings.connection_attempts != 0 && round >= m_settings.connection_attempts;
        if (hopeless || enough) {
            throw client::error_of_failures(failed);
        }
        m_clock.sleep_until(m_clock.now() + pause, stop);
        pause = std::min<base::milliseconds>(2 * pause, k_longest_pause);
    }
}

} // namespace rmqha::bench
