#pragma once

#include "bench/client.hpp"
#include "client/connector.hpp"
#include "client/selection.hpp"

#include <map>
#include <mutex>
#include <random>
#include <string>

namespace rmqha::bench {

/// Connects clients to the nodes, each to the one whose turn it is, and prepares them. Knows only this process: what is
/// measured must not depend on what others have met before. Thread-safe.
class Dialling {
public:
    /// `strategy` as for selection_order(), except that health_based is taken for round_robin: all nodes have their
    /// share.
    Dialling(config::Settings const& settings, client::Dial dial, base::Clock& clock);

    /// Tries all nodes, the settings' connection_attempts times, or without end when it had been connected before.
    /// Pauses begin at a millisecond, since somebody measures how long this takes. Throws base::Error naming every node
    /// and its reason, at once for what fails alike on every node; Interrupted.
    client::Attempt connect(Client& client, bool again, base::Stop const& stop);

private:
    std::vector<config::Node> order();
    void note(client::Attempt const& attempt);
    client::Attempt try_node(config::Node const& node, Client& client, base::Stop const& stop) const;

    config::Settings const m_settings;
    client::Dial const m_dial;
    base::Clock& m_clock;
    std::mutex m_mutex; ///< of what follows
    client::Rotation m_rotation;
    std::mt19937_64 m_random{std::random_device{}()};
    std::map<std::string, base::TimePoint> m_failed; ///< by label: the last time, unless it worked since
};

} // namespace rmqha::bench
