#pragma once

#include "base/periodic.hpp"
#include "messaging/temporary_queue.hpp"
#include "session/amqp.hpp"
#include "topology/model.hpp"
#include "transfer/selection.hpp"

#include <atomic>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::transfer {

/// How to get copies of what passes an exchange.
struct TapPlan {
    std::string exchange;
    std::vector<amqp::BindingSpec> bindings{}; ///< without a destination
    std::string warning{};                     ///< what clients may notice
    std::string risk{};                        ///< what may be lost; the user has to agree
    char const* risk_key = "route";            ///< of --accept
    bool follows = false;                      ///< it copies the bindings of the exchange, and keeps them current
    std::vector<std::string> keys{};           ///< of those copies, only the messages with these topics are shown
};

/// Of --accept: the tap also takes messages that no queue would get, so that their publishers do not get them back.
inline constexpr auto k_unroutable_key = "unroutable-messages";

struct TapOrder {
    std::string exchange;
    std::vector<std::string> keys{}; ///< empty: all
    bool takes_unroutable = false;
};

/// Where the tap would take messages that reach no queue, it gets copies of the exchange's bindings instead. Throws
/// Error(no) for an exchange that does not exist, or that might route a message to the tap instead of a queue. Pure.
TapPlan plan_tap(topology::Model const& model, TapOrder const& order);

/// An exclusive queue that drops its oldest copies when it is full, and so never holds up a publisher.
class ExchangeTap final : public messaging::TemporaryQueue {
public:
    /// A message that passes several of the exchanges is shown once.
    ExchangeTap(std::vector<TapPlan> plans, Selection selection, session::Session& session);

    std::string declare(amqp::Channel& channel, base::TimePoint deadline) override;
    bool intercepts(amqp::Delivery const& delivery) override;
    bool selects(amqp::Delivery const& delivery) override;

    /// Whether copies were dropped, or a connection was lost.
    bool has_gaps() const { return m_dropped || m_interrupted; }

private:
    void follow(TapPlan& plan);

    std::vector<TapPlan> m_plans;
    Selection m_selection;
    bool m_told_of_age = false;
    session::Session& m_session;
    std::string m_overflow_tag; ///< of the subscription to the queue that dropped copies are dead-lettered to
    bool m_dropped = false;
    bool m_interrupted = false;
    std::atomic<bool> m_is_behind = false; ///< the last attempt to follow the bindings has failed
    bool m_was_behind = false;             ///< at the last delivery
    // Only its own connection may bind an exclusive queue, so the bindings that follow lead to an exchange before it.
    session::Amqp m_amqp;
    std::mutex m_mutex; ///< for m_name, and the bindings of m_plans
    std::string m_name; ///< of the queue, and of that exchange
    std::optional<base::Periodic> m_following;
};

} // namespace rmqha::transfer
