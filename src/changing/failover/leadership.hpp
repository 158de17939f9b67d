#pragma once

#include "amqp/channel.hpp"
#include "base/clock.hpp"
#include "client/connector.hpp"
#include "failover/ledger.hpp"
#include "failover/token_writer.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::failover {

struct LeadershipTimes {
    base::milliseconds pause = std::chrono::seconds(2);  ///< between tries to join
    base::milliseconds record = std::chrono::seconds(5); ///< for what is written to be safe, and back
    /// Tokens that wait in the queue come at once: for the last of them.
    base::milliseconds together = std::chrono::milliseconds(300);
    /// After which RabbitMQ 4.3 and later give the token of a leader that has not renewed it to another. Older ones do
    /// so when they know that its connection is gone.
    base::milliseconds lease = std::chrono::seconds(15);
    /// After which the token is written anew: well within the lease, and within any consumer_timeout that people set.
    base::milliseconds renewal = std::chrono::seconds(3);
    /// After which refused logins are for good: a node that is starting may refuse them for a moment.
    base::milliseconds refusal = std::chrono::seconds(15);
};

/// For controllers that take `detection` to see a node as down: the next leader is to be there by then. Pure.
LeadershipTimes times_for(base::milliseconds detection);

/// What the Connector of a Leadership is to be made with: its connection is soon known to be lost, and each try is made
/// at all nodes at once, so that one that refuses the login, or is silent, keeps nobody from joining by another. Pure.
config::Settings settings_to_join(config::Settings settings);

/// Which of several controllers acts, decided by RabbitMQ: all consume from one quorum queue with a single active
/// consumer, in which the token lies; whoever holds it, unacknowledged, is the leader, and a leader whose connection is
/// gone holds it no more. Without a majority of the queue's members nobody leads, and nothing is done. Everyone who
/// joins puts a token in, so that there is one; the leader keeps that of the highest number.
///
/// When the leader's own node freezes, the cluster takes a minute to notice, and nobody else is given the token until
/// then. From 4.3 on the lease ends that. On 4.0 to 4.2 the leader comes back by another node, with a consumer of
/// higher priority: now the queue gives nothing to anybody but it, and it goes on with what it knows. Not thread-safe.
class Leadership final : public Ledger, private amqp::Listener {
public:
    /// `holder` tells this controller apart from every other there is or was.
    Leadership(client::Connector& connector, base::Clock& clock, base::Stop const& stop, std::string holder,
               PostToken post, LeadershipTimes const& times = {});
    ~Leadership() override;

    /// Joins, if need be, and keeps the connection until `until`; earlier when it becomes the leader. Never throws for
    /// a cluster that cannot be reached: problem() says so then. Throws Interrupted, and Error(denied) when no node has
    /// let it in and some refused the login for LeadershipTimes::refusal: with these credentials it will not join any
    /// more.
    void attend(base::TimePoint until);

    /// Holds the token, by what it knows: record() is what proves it.
    bool leading() const override { return m_token.has_value(); }
    /// Only while leading().
    Token const& token() const override { return *m_token; }
    /// Writes the token's next number. True once the broker has confirmed it and given it back to us: then, and only
    /// then, what it says may be done. False when it leads no more, or cannot know; then it is no leader. Throws
    /// Interrupted.
    bool record(Token next) override;

    /// Why it has not joined; empty when it has.
    std::string problem() const override { return m_problem; }

    /// Gives the token back at once, so that another goes on.
    void leave() noexcept;

private:
    void on_delivery(amqp::Delivery&& delivery) override;
    void on_cancel(std::string const& consumer_tag) override;

    void join(base::TimePoint deadline);
    std::unique_ptr<amqp::Channel> confirming_channel(base::TimePoint deadline);
    Written write(Token const& token, base::TimePoint deadline);
    void renew();
    /// Pumps until `done` says so; false at the deadline.
    template <typename Done>
    bool pump_until(Done const& done, base::TimePoint deadline);
    void take_lead();
    bool is_younger(Token const& other) const;
    void lose(std::string problem);
    void lose(amqp::Failure const& failure);
    /// As lose(), of a node that says nothing any more: the token has not gone to anybody else yet.
    void lose_touch(std::string problem);

    struct Held {
        std::uint64_t tag = 0;
        Token token;
    };

    client::Connector& m_connector;
    base::Clock& m_clock;
    base::Stop const& m_stop;
    std::string const m_holder;
    PostToken const m_post;
    LeadershipTimes const m_times;
    client::Attempt m_at;    ///< the connection that consumes
    std::optional<TokenWriter> m_writer; ///< to the same node
    std::vector<Held> m_held; ///< tokens that are ours until acknowledged
    std::optional<Token> m_token;
    base::TimePoint m_recorded{}; ///< when the token was written last
    std::optional<Token> m_left;  ///< with a node that says nothing any more
    bool m_reached = true;        ///< another node, since then
    bool m_stands_in = false;     ///< leads, while the token is still there
    int m_priority = 0;           ///< of the consumer
    bool m_cancelled = false;
    base::TimePoint m_next_try{};
    std::optional<base::TimePoint> m_denied_since; ///< each try to join since then was refused the login
    std::string m_problem = "not joined yet";
};

} // namespace rmqha::failover
