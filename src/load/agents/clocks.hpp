#pragma once

#include "agents/post.hpp"
#include "amqp/channel.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::agents {

// Steady clocks of different machines have nothing in common: one asks, the other tells, and the quickest answer leaves
// the least doubt. The queues for it are as quick as queues are, and go with their connections.

/// How another machine's clock stands to this one's.
struct ClockReading {
    base::Duration ahead{}; ///< of ours
    base::Duration error{}; ///< `ahead` is off by so much at most
};

/// Tells this machine's clock to whoever asks.
class ClockTeller final : amqp::Listener {
public:
    /// Throws base::Error, Interrupted.
    ClockTeller(Reach const& reach, base::Stop& stop);

    std::string const& queue() const noexcept { return m_queue; }
    /// Answers until then, or returns earlier. With its connection lost it only waits. Throws Interrupted.
    void serve(base::TimePoint until);

private:
    void on_delivery(amqp::Delivery&& delivery) override;

    base::Clock& m_clock;
    base::Stop& m_stop;
    std::string const m_queue;
    std::unique_ptr<amqp::Channel> m_channel; ///< null once it was lost
    std::vector<amqp::Delivery> m_asked;
};

/// Asks others for their clocks. Its connection lasts for half a minute: it is not looked after between questions.
class ClockAsker final : amqp::Listener {
public:
    /// Throws base::Error, Interrupted.
    ClockAsker(Reach const& reach, base::Stop& stop);

    /// The best of a few answers; nothing when none came within seconds.
    std::optional<ClockReading> ask(std::string const& queue);

private:
    void on_delivery(amqp::Delivery&& delivery) override;
    std::optional<base::TimePoint> answer_to(std::string const& queue, base::TimePoint asked, base::TimePoint deadline);

    base::Clock& m_clock;
    std::string const m_queue;
    std::unique_ptr<amqp::Channel> m_channel;
    std::optional<amqp::Delivery> m_answer;
};

} // namespace rmqha::agents
