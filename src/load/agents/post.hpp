#pragma once

#include "base/fd.hpp"
#include "base/stop.hpp"
#include "client/connector.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

/// One load shared by several machines. A run sends invitations to the queue of a group; each agent that waits there
/// takes one, and then a part of the load. What they tell each other goes through queues of the cluster, too.
namespace rmqha::agents {

/// The cluster, and how it is connected to.
struct Reach {
    config::Settings settings;
    client::Dial dial;
    base::Clock& clock;
    base::TimePoint deadline = base::k_never; ///< of declare()

    client::Connector connector(base::Stop& stop) const;
    /// Makes a queue; the connection over which it did. Throws base::Error, Interrupted.
    std::unique_ptr<amqp::Channel> declare(amqp::QueueSpec queue, base::Stop& stop) const;
};

/// One that survives the loss of a node, but for RabbitMQ 3.8, and goes away when it has had no consumer for an hour.
amqp::QueueSpec lasting_queue(std::string name);
/// Of a queue that only one run or agent uses.
std::string unique_queue_name();

inline constexpr auto* k_default_group = "default";
/// Makes the queue where the agents of a group wait for invitations; its name. Throws base::Error, Interrupted.
std::string open_group(std::string const& group, Reach const& reach, base::Stop& stop);

struct Letter {
    std::string address; ///< whom it is for; of one that came, whom it is from
    std::string kind;    ///< "returned" of one that came: the address is no more
    std::string content = {};
    std::size_t part = 0; ///< of the load, that it is about
    /// After so long the broker may drop it unread (from RabbitMQ 3.10 on it does); nothing: it stays.
    std::optional<base::milliseconds> lasts = {};
};

/// Letters to and from others, who have such a post too. They arrive once and in their order, whatever happens to
/// single nodes meanwhile; while the cluster takes none, they wait. Not thread-safe.
class Post {
public:
    Post(Reach const& reach, base::Stop& stop);
    Post(Post const&) = delete;
    Post& operator=(Post const&) = delete;
    /// Sends what is left to send, for a few seconds at most.
    ~Post();

    std::string const& address() const noexcept { return m_address; }
    void send(Letter const& letter);
    /// What has come. Throws base::Error when nothing more can come, or go.
    std::vector<Letter> take();
    /// Has the queue of somebody removed, at the end, who cannot do so any more.
    void bury(std::string address) { m_orphans.push_back(std::move(address)); }
    bool idle() const; ///< the cluster has taken all letters but perhaps the last

private:
    class Outbox;

    void receive(amqp::Delivery const& delivery);

    Reach const m_reach;
    std::string const m_address;
    base::Stop m_stop; ///< of both ways
    std::unique_ptr<Outbox> m_outbox;
    std::vector<std::string> m_orphans;
    std::int64_t m_sent = 0; ///< letters
    std::mutex m_mutex;      ///< of what follows
    std::vector<Letter> m_inbox;
    std::map<std::string, std::int64_t> m_seen; ///< by sender: the number of the last letter
    std::shared_future<void> m_sending;
    std::shared_future<void> m_receiving;
};

/// Whether somebody at the other end of a post is still there. While the post itself is held up, nobody is given up.
class Pulse {
public:
    void heard() noexcept { m_unanswered = 0; }
    /// Whether it is time to say that one is here oneself. `idle`: of the post.
    bool due(base::TimePoint now, bool idle) noexcept;
    bool gone() const noexcept { return m_unanswered > k_patience; }

private:
    static constexpr auto k_interval = std::chrono::seconds(2);
    static constexpr int k_patience = 10;

    base::TimePoint m_next;
    int m_unanswered = 0;
};

} // namespace rmqha::agents
