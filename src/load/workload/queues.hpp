#pragma once

#include "amqp/channel.hpp"
#include "base/advice.hpp"
#include "base/connection_options.hpp"
#include "base/stop.hpp"
#include "client/connector.hpp"
#include "output/console.hpp"
#include "session/session.hpp"
#include "workload/queue_type.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::workload {

class MirrorPolicy;

/// A cluster to put load on, and what is around it.
struct Target {
    config::Settings const& settings;
    base::Credentials const& credentials;
    output::Console& console;
    base::Clock& clock;
    base::Stop& stop;
    base::TimePoint deadline = base::k_never;    ///< for loads, not for removing what was made for them
    std::vector<std::string> cluster_flags = {}; ///< that have a command work on the same cluster and vhost
};
/// The context's cluster, until --deadline.
Target target_of(session::Session& session);

struct QueueOptions {
    QueueType type = QueueType::quorum;
    std::size_t count = 1;
    bool transient = false;           ///< classic and mirrored: not durable
    std::optional<int> members;       ///< of a quorum queue at first; nothing: as many as the broker gives it
    std::optional<std::string> names; ///< of queues that are there, "%d" in it being 1 to `count`
};

/// The queues of a load: made and removed, unless they were there before.
class Queues {
public:
    /// Throws base::Error; Error(data) when the broker has no queues of that type, or not those that should be there.
    Queues(Target const& target, QueueOptions const& options);
    Queues(Queues const&) = delete;
    Queues& operator=(Queues const&) = delete;
    ~Queues();

    std::vector<std::string> const& names() const noexcept { return m_names; }
    /// Of queues that were there before: those that had messages ready, or consumers.
    std::vector<amqp::QueueState> const& in_use() const noexcept { return m_in_use; }
    /// Messages ready in a queue, 0 in one that is gone; nothing when no node can tell.
    std::optional<std::uint64_t> depth(std::string const& name);

private:
    void find();
    void declare();
    /// What the failure says, with this hint unless it is empty.
    amqp::QueueState declare(amqp::Channel& channel, amqp::QueueSpec const& spec, base::Advice const& hint);
    client::Connector connector(base::Stop& stop) const;
    void reconnect();
    void remove() noexcept;

    static constexpr auto k_patience = std::chrono::seconds(30); ///< without a majority the broker takes 15 s to say so
    static constexpr auto k_reconnection = std::chrono::seconds(10); ///< after the load
    static constexpr auto k_farewell = std::chrono::seconds(1);
    static constexpr auto k_removal = std::chrono::minutes(2); ///< of all queues, once one could not be removed

    Target const m_target;
    config::Settings const m_settings;
    QueueOptions const m_options;
    base::Stop m_never; ///< what must be done after a stop heeds this one
    std::unique_ptr<MirrorPolicy> m_policy;
    std::unique_ptr<amqp::Channel> m_channel; ///< after the load
    std::vector<std::string> m_names;
    std::vector<amqp::QueueState> m_in_use;
    std::size_t m_declared = 0;            ///< the first so many are to be removed
    base::TimePoint m_unreachable_until{}; ///< no node gave a connection, and another will not either
};

} // namespace rmqha::workload
