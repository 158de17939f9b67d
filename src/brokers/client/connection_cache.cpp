#include "client/connection_cache.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::client {
namespace {

/// Also notices a connection that the broker has closed.
bool is_usable(amqp::Channel& channel)
{
    try {
        channel.pump({.deadline = {}});
        return !channel.blocked() && channel.unsent() == 0;
    } catch (base::Error const&) {
        return false;
    }
}

} // namespace

/// A connection that goes back to the cache when it is closed.
class ConnectionCache::Lease final : public amqp::Channel {
public:
    Lease(ConnectionCache& cache, Idle connection) : m_cache(cache), m_connection(std::move(connection)) {}

    void listen(amqp::Listener* listener) override { open().listen(listener); }
    void heed(base::Stop const& stop) override { open().heed(stop); }
    std::uint32_t delete_queue(std::string const& name, base::TimePoint deadline) override
    {
        return used().delete_queue(name, deadline);
    }
    void declare_exchange(amqp::ExchangeSpec const& exchange, base::TimePoint deadline) override
    {
        request([&] { open().declare_exchange(exchange, deadline); });
    }
    void bind_queue(amqp::BindingSpec const& binding, base::TimePoint deadline) override
    {
        request([&] { open().bind_queue(binding, deadline); });
    }
    void bind_exchange(amqp::BindingSpec const& binding, base::TimePoint deadline) override
    {
        request([&] { open().bind_exchange(binding, deadline); });
    }
    void delete_exchange(std::string const& name, base::TimePoint deadline) override
    {
        request([&] { open().delete_exchange(name, deadline); });
    }
    void unbind_queue(amqp::BindingSpec const& binding, base::TimePoint deadline) override
    {
        request([&] { open().unbind_queue(binding, deadline); });
    }
    void unbind_exchange(amqp::BindingSpec const& binding, base::TimePoint deadline) override
    {
        request([&] { open().unbind_exchange(binding, deadline); });
    }
    void select_confirms(base::TimePoint deadline) override { used().select_confirms(deadline); }
    void set_prefetch(std::uint16_t count, base::TimePoint deadline) override { used().set_prefetch(count, deadline); }
    std::string consume(std::string const& queue, amqp::ConsumeOptions const& options,
                        base::TimePoint deadline) override
    {
        return used().consume(queue, options, deadline);
    }
    void cancel(std::string const& tag, base::TimePoint deadline) override { used().cancel(tag, deadline); }
    void ask_for_queue(std::string const& name) override { used().ask_for_queue(name); }
    void get(std::string const& queue) override { used().get(queue); }
    void publish(amqp::Publication const& message) override { used().publish(message); }
    void ack(std::uint64_t tag, bool multiple) override { used().ack(tag, multiple); }
    void reject(std::uint64_t tag, bool multiple, bool requeue) override { used().reject(tag, multiple, requeue); }
    bool pump(amqp::Wait const& wait) override { return used().pump(wait); }
    void reopen(base::TimePoint deadline) override { used().reopen(deadline); }
    std::size_t unsent() const override { return is_open() ? open().unsent() : 0; }
    bool blocked() const override { return is_open() && open().blocked(); }
    amqp::Readiness readiness() const override { return open().readiness(); }

    amqp::QueueState declare_queue(amqp::QueueSpec const& queue, base::TimePoint deadline) override
    {
        m_owns_queue = m_owns_queue || queue.exclusive;
        amqp::QueueState state;
        request([&] { state = open().declare_queue(queue, deadline); });
        return state;
    }

    void close(base::TimePoint deadline) noexcept override
    {
        if (!is_open()) {
            return;
        }
        auto& channel = *m_connection.attempt.channel;
        try {
            channel.listen(nullptr);
            channel.heed(m_cache.m_never);
            if (!m_owns_queue && !channel.blocked()) {
                if (m_is_used) {
                    channel.reopen(deadline);
                }
                m_cache.keep(std::move(m_connection));
                return;
            }
        } catch (...) { // it is closed instead
            deadline = std::min(deadline, base::system_clock().now());
        }
        if (is_open()) {
            channel.close(deadline);
        }
    }

private:
    bool is_open() const { return m_connection.attempt.channel != nullptr; }

    amqp::Channel& open() const
    {
        if (!is_open()) {
            throw amqp::Failure(amqp::FailureKind::lost, "the connection is closed");
        }
        return *m_connection.attempt.channel;
    }

    amqp::Channel& used()
    {
        m_is_used = true;
        return open();
    }

    /// One that leaves the channel as it was, if it succeeds.
    void request(std::function<void()> const& call)
    {
        bool const was_used = std::exchange(m_is_used, true);
        call();
        m_is_used = was_used;
    }

    ConnectionCache& m_cache;
    Idle m_connection;
    bool m_is_used = false;    ///< the next user needs a new channel
    bool m_owns_queue = false; ///< an exclusive one, which has to go with the connection
};

ConnectionCache::ConnectionCache(base::Duration idle_time)
{
    m_closing.emplace(idle_time, [this, idle_time] { close_idle_since(base::system_clock().now() - idle_time); });
}

ConnectionCache::~ConnectionCache()
{
    m_closing.reset();
    close_idle_since(base::k_never);
}

Dial ConnectionCache::reusing(Dial dial, std::string login)
{
    return [this, dial = std::move(dial), login = std::move(login)](config::Node const& node, base::TimePoint deadline,
                                                                    base::Stop const& stop) {
        stop.throw_if_requested();
        auto key = config::label(node) + " " + login;
        auto kept = take(key);
        auto made = kept ? std::move(*kept) : dial(node, deadline, stop);
        if (made.failure) {
            m_has_met_limit = m_has_met_limit || made.failure->cause() == amqp::Cause::limit;
            return made;
        }
        made.channel->heed(stop);
        Attempt attempt{.node = node, .server = made.server, .timings = made.timings};
        attempt.channel = std::make_unique<Lease>(*this, Idle{.key = std::move(key), .attempt = std::move(made)});
        return attempt;
    };
}

std::optional<Attempt> ConnectionCache::take(std::string const& key)
{
    std::scoped_lock const lock(m_mutex);
    for (;;) {
        auto const found = std::ranges::find(m_idle, key, &Idle::key);
        if (found == m_idle.end()) {
            return std::nullopt;
        }
        auto attempt = std::move(found->attempt);
        m_idle.erase(found);
        if (is_usable(*attempt.channel)) {
            return attempt;
        }
    }
}

void ConnectionCache::keep(Idle idle)
{
    std::scoped_lock const lock(m_mutex);
    idle.since = base::system_clock().now();
    m_idle.push_front(std::move(idle));
}

void ConnectionCache::close_idle_since(base::TimePoint time)
{
    std::list<Idle> old;
    {
        std::scoped_lock const lock(m_mutex);
        auto const first = std::ranges::find_if(m_idle, [&](Idle const& one) { return one.since < time; });
        old.splice(old.end(), m_idle, first, m_idle.end());
    }
    for (auto& one : old) {
        one.attempt.channel->close(base::system_clock().now() + std::chrono::seconds(1));
    }
}

} // namespace rmqha::client
