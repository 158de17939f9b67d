#include "agents/post.hpp"

#include "base/random.hpp"
#include "base/units.hpp"
#include "messaging/consumer.hpp"
#include "messaging/publisher.hpp"
#include "release/features.hpp"

#include <sys/eventfd.h>

#include <algorithm>
#include <deque>
#include <utility>

namespace rmqha::agents {

using namespace std::chrono_literals;

namespace {

constexpr auto k_post_answer_time = 30s; // without a majority the broker takes 15 s to say so
constexpr auto k_farewell = 5s;
constexpr auto k_retry_delay = 200ms;

} // namespace

client::Connector Reach::connector(base::Stop& stop) const
{
    return {settings, {.dial = dial, .clock = clock, .stop = stop}};
}

std::unique_ptr<amqp::Channel> Reach::declare(amqp::QueueSpec queue, base::Stop& stop) const
{
    auto attempt = connector(stop).connect(deadline);
    if (attempt.server && !release::has(attempt.server->version, release::Feature::quorum_queue_expiry)) {
        // There neither quorum queues nor their messages expire, and a run would wait for agents that are gone.
        std::erase_if(queue.arguments, [](auto const& argument) { return argument.name == "x-queue-type"; });
    }
    auto channel = std::move(attempt.channel);
    try {
        channel->declare_queue(queue, std::min(deadline, clock.now() + k_post_answer_time));
    } catch (amqp::Failure const& failure) {
        throw base::Error(failure.code(), fmt::format("queue \"{}\": {}", queue.name, failure.what()), failure.hint());
    }
    return channel;
}

amqp::QueueSpec lasting_queue(std::string name)
{
    constexpr base::milliseconds k_expires = 1h;
    return {.name = std::move(name),
            .arguments = {{"x-queue-type", {std::string("quorum")}}, {"x-expires", {std::int64_t{k_expires.count()}}}}};
}

std::string unique_queue_name()
{
    return "rmqha.bench." + base::random_name();
}

std::string open_group(std::string const& group, Reach const& reach, base::Stop& stop)
{
    auto const queue = lasting_queue("rmqha.bench.agents." + group);
    reach.declare(queue, stop)->close(reach.clock.now() + k_farewell);
    return queue.name;
}

/// Letters that are to go, for a publisher on another thread.
class Post::Outbox final : public messaging::Source {
public:
    void put(messaging::Message message)
    {
        std::lock_guard const lock(m_mutex);
        m_messages.push_back(std::move(message));
        eventfd_write(m_event.get(), 1);
    }
    void end()
    {
        std::lock_guard const lock(m_mutex);
        m_ended = true;
        eventfd_write(m_event.get(), 1);
    }
    bool empty() const
    {
        std::lock_guard const lock(m_mutex);
        return m_messages.empty();
    }

    messaging::Next next(messaging::Message& into) override
    {
        std::lock_guard const lock(m_mutex);
        if (m_messages.empty()) {
            eventfd_t unused = 0;
            eventfd_read(m_event.get(), &unused);
            return m_ended ? messaging::Next::end : messaging::Next::later;
        }
        into = std::move(m_messages.front());
        m_messages.pop_front();
        return messaging::Next::message;
    }
    int fd() const noexcept override { return m_event.get(); }

private:
    base::Fd m_event{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
    mutable std::mutex m_mutex;
    std::deque<messaging::Message> m_messages;
    bool m_ended = false;
};

Post::Post(Reach const& reach, base::Stop& stop)
    : m_reach(reach), m_address(unique_queue_name()), m_outbox(std::make_unique<Outbox>())
{
    m_reach.declare(lasting_queue(m_address), stop)->close(m_reach.clock.now() + k_farewell);
    auto lasting = m_reach;
    lasting.settings.connection_attempts = 0;
    m_sending = std::async(std::launch::async, [this, lasting] {
        auto connector = lasting.connector(m_stop);
        // One at a time: a letter that has to go again must not come after the next.
        messaging::PublishOptions const options{.window = 1,
                                                .identify = false,
                                                .blocked_timeout = 24h,
                                                .nack_timeout = 24h,
                                                .connection_attempts = 0,
                                                .retry_delay = k_retry_delay};
        auto const failed = [this](messaging::Message const& message, messaging::Fate, std::string const&) {
            std::lock_guard const lock(m_mutex);
            m_inbox.push_back({.address = message.routing_key, .kind = "returned"});
        };
        messaging::Publisher(connector, options, {.progress = {}, .failed = failed, .note = {}}, m_stop).run(*m_outbox);
    });
    m_receiving = std::async(std::launch::async, [this, lasting] {
        auto connector = lasting.connector(m_stop);
        messaging::Consumer(
            connector, {.queue = m_address, .connection_attempts = 0, .retry_delay = k_retry_delay},
            [](auto const& /*note*/) {}, m_stop)
            .run({.take = [this](auto const& delivery) { receive(delivery); }, .flush = [] { return true; }});
    });
}

Post::~Post()
{
    m_outbox->end();
    m_sending.wait_for(k_farewell);
    m_stop.request();
    m_sending.wait();
    m_receiving.wait();
    try {
        base::Stop never;
        auto const deadline = m_reach.clock.now() + k_farewell;
        auto const channel = m_reach.connector(never).connect(deadline).channel;
        m_orphans.push_back(m_address);
        for (auto const& queue : m_orphans) {
            channel->delete_queue(queue, deadline);
        }
        channel->close(deadline);
    } catch (base::Error const&) { // it goes away by itself
    }
}

void Post::send(Letter const& letter)
{
    messaging::Message message{.exchange = "", .routing_key = letter.address, .properties = {}, .body = letter.content};
    message.properties.delivery_mode = 2;
    message.properties.type = letter.kind;
    message.properties.reply_to = m_address;
    message.properties.message_id = std::to_string(++m_sent);
    message.properties.correlation_id = std::to_string(letter.part);
    if (letter.lasts) {
        message.properties.expiration = std::to_string(letter.lasts->count());
    }
    m_outbox->put(std::move(message));
}

void Post::receive(amqp::Delivery const& delivery)
{
    constexpr std::int64_t k_most = INT64_MAX;
    auto const& properties = delivery.properties;
    auto const number = base::parse_integer(properties.message_id.value_or(""), 1, k_most);
    auto const part = base::parse_integer(properties.correlation_id.value_or(""), 0, k_most);
    if (!number || !part || !properties.reply_to || !properties.type) {
        return; // no letter of ours
    }
    std::lock_guard const lock(m_mutex);
    auto& seen = m_seen[*properties.reply_to];
    if (*number > seen) { // else it came twice
        seen = *number;
        m_inbox.push_back({.address = *properties.reply_to,
                           .kind = *properties.type,
                           .content = delivery.body,
                           .part = static_cast<std::size_t>(*part)});
    }
}

std::vector<Letter> Post::take()
{
    for (auto const& way : {m_sending, m_receiving}) {
        if (way.wait_for(0s) == std::future_status::ready) {
            way.get(); // throws what ended it
        }
    }
    std::lock_guard const lock(m_mutex);
    return std::exchange(m_inbox, {});
}

bool Post::idle() const
{
    return m_outbox->empty();
}

bool Pulse::due(base::TimePoint now, bool idle) noexcept
{
    if (now < m_next || !idle) {
        return false;
    }
    m_next = now + k_interval;
    ++m_unanswered;
    return true;
}

} // namespace rmqha::agents
