#include "amqp/connection.hpp"

#include "amqp/resolver.hpp"
#include "amqp/session.hpp"
#include "amqp/tunnelled.hpp"

#include <utility>

namespace rmqha::amqp {

class Connection::Impl {
public:
    Impl(std::unique_ptr<Transport> transport, base::Stop const& stop) : session(std::move(transport), stop) {}

    Session session;
    std::uint64_t subscriptions = 0;
    Server server;
    base::Credentials login; ///< without its secret
    bool alive = true;
};

namespace {

/// Adds up how long each step of opening takes.
class Stopwatch {
public:
    base::Duration lap()
    {
        auto const now = std::chrono::steady_clock::now();
        return now - std::exchange(m_last, now);
    }

private:
    base::TimePoint m_last = std::chrono::steady_clock::now();
};

} // namespace

Connection::Connection(std::unique_ptr<Impl> impl) : m_impl(std::move(impl)) {}

Connection::~Connection()
{
    if (m_impl->alive && m_impl->session.link().unsent() > 0) {
        m_impl->session.link().transport().abandon();
    }
}

std::unique_ptr<Connection> Connection::open(Target const& target, OpenOptions const& options, base::TimePoint deadline,
                                             base::Stop const& stop, Timings* timings)
{
    constexpr auto k_least_time = std::chrono::milliseconds(500);
    Timings unused;
    auto const allowed = deadline - std::chrono::steady_clock::now();
    auto now = options;
    auto& login = now.credentials;
    for (bool last = false;; last = true) {
        login.password = login.secret();
        try {
            return open_once(target, now, deadline, stop, timings != nullptr ? *timings : unused);
        } catch (Failure const& failure) {
            if (failure.kind() == FailureKind::tunnel && !last &&
                std::chrono::steady_clock::now() + k_least_time < deadline) {
                continue;
            }
            if (failure.kind() != FailureKind::denied || failure.reply_code() != AMQP_ACCESS_REFUSED || !login.source) {
                throw;
            }
            if (!last && login.source->replace(login.password, stop)) {
                deadline = std::chrono::steady_clock::now() + allowed;
            } else if (auto const why = login.source->why_refused(login.password); !why.empty()) {
                throw Failure(FailureKind::denied, why, failure.reply_code(), base::k_token_hint);
            } else {
                throw;
            }
        }
    }
}

std::unique_ptr<Connection> Connection::open_once(Target const& target, OpenOptions const& options,
                                                  base::TimePoint deadline, base::Stop const& stop, Timings& took)
{
    took = {};
    Stopwatch watch;
    std::unique_ptr<Impl> impl;
    auto const greet = [&](base::Fd fd, base::TimePoint until) {
        took = {.dns = took.dns, .tcp = watch.lap()};
        std::unique_ptr<Transport> transport;
        if (target.tls.enabled) {
            transport = make_tls_transport(std::move(fd), target.host, target.tls, until, stop);
            took.tls = watch.lap();
        } else {
            transport = make_tcp_transport(std::move(fd));
        }
        impl = std::make_unique<Impl>(std::move(transport), stop);
        impl->login.is_read_only = options.credentials.is_read_only;
        auto& established = impl->session.link().transport();
        impl->server.address =
            target.tunnel ? fmt::format("{} via {}", target.host, target.tunnel->label()) : peer_address(established.fd());
        impl->server.encryption = established.encryption();
        impl->server.certificate_days_left = established.certificate_days_left();
        impl->session.await_greeting(options, impl->server, until);
    };
    auto const log_in = [&] { impl->session.log_in(options, impl->server, deadline); };
    if (target.tunnel) {
        auto const speak = [&](base::Fd fd) {
            greet(std::move(fd), deadline);
            log_in();
        };
        speak_through(*target.tunnel, {target.host, target.port}, speak, deadline, stop);
    } else {
        auto const addresses = resolve(target.host, target.port, deadline, stop);
        took.dns = watch.lap();
        greet_any(addresses, greet, deadline, stop);
        log_in();
    }
    took.login = watch.lap();
    return std::unique_ptr<Connection>(new Connection(std::move(impl)));
}

Server const& Connection::server() const noexcept
{
    return m_impl->server;
}

int Connection::fd() const noexcept
{
    return m_impl->session.link().transport().fd();
}

void Connection::listen(Listener* listener)
{
    m_impl->session.listen(listener);
}

void Connection::heed(base::Stop const& stop)
{
    m_impl->session.link().heed(stop);
}

QueueState Connection::declare_queue(QueueSpec const& queue, base::TimePoint deadline)
{
    if (!queue.passive) {
        m_impl->login.require_writable();
    }
    WireTable arguments(queue.arguments);
    auto const& ok = m_impl->session.call<amqp_queue_declare_ok_t>(
        AMQP_QUEUE_DECLARE_METHOD,
        amqp_queue_declare_t{.ticket = 0,
                             .queue = short_text("queue name", queue.name),
                             .passive = queue.passive,
                             .durable = queue.durable,
                             .exclusive = queue.exclusive,
                             .auto_delete = queue.auto_delete,
                             .nowait = 0,
                             .arguments = arguments.get()},
        AMQP_QUEUE_DECLARE_OK_METHOD, deadline);
    return {.name = text(ok.queue), .messages = ok.message_count, .consumers = ok.consumer_count};
}

void Connection::ask_for_queue(std::string const& name)
{
    m_impl->session.ask_for_queue(name);
}

std::uint32_t Connection::delete_queue(std::string const& name, base::TimePoint deadline)
{
    m_impl->login.require_writable();
    return m_impl->session
        .call<amqp_queue_delete_ok_t>(
            AMQP_QUEUE_DELETE_METHOD,
            amqp_queue_delete_t{
                .ticket = 0, .queue = short_text("queue name", name), .if_unused = 0, .if_empty = 0, .nowait = 0},
            AMQP_QUEUE_DELETE_OK_METHOD, deadline)
        .message_count;
}

void Connection::declare_exchange(ExchangeSpec const& exchange, base::TimePoint deadline)
{
    if (!exchange.passive) {
        m_impl->login.require_writable();
    }
    WireTable arguments(exchange.arguments);
    m_impl->session.call<amqp_exchange_declare_ok_t>(
        AMQP_EXCHANGE_DECLARE_METHOD,
        amqp_exchange_declare_t{.ticket = 0,
                                .exchange = short_text("exchange name", exchange.name),
                                .type = short_text("exchange type", exchange.type),
                                .passive = exchange.passive,
                                .durable = exchange.durable,
                                .auto_delete = exchange.auto_delete,
                                .internal = exchange.internal,
                                .nowait = 0,
                                .arguments = arguments.get()},
        AMQP_EXCHANGE_DECLARE_OK_METHOD, deadline);
}

void Connection::delete_exchange(std::string const& name, base::TimePoint deadline)
{
    m_impl->login.require_writable();
    m_impl->session.call<amqp_exchange_delete_ok_t>(
        AMQP_EXCHANGE_DELETE_METHOD,
        amqp_exchange_delete_t{.ticket = 0, .exchange = short_text("exchange name", name), .if_unused = 0, .nowait = 0},
        AMQP_EXCHANGE_DELETE_OK_METHOD, deadline);
}

void Connection::bind_queue(BindingSpec const& binding, base::TimePoint deadline)
{
    m_impl->login.require_writable();
    WireTable arguments(binding.arguments);
    m_impl->session.call<amqp_queue_bind_ok_t>(
        AMQP_QUEUE_BIND_METHOD,
        amqp_queue_bind_t{.ticket = 0,
                          .queue = short_text("queue name", binding.destination),
                          .exchange = short_text("exchange name", binding.source),
                          .routing_key = short_text("routing key", binding.routing_key),
                          .nowait = 0,
                          .arguments = arguments.get()},
        AMQP_QUEUE_BIND_OK_METHOD, deadline);
}

void Connection::bind_exchange(BindingSpec const& binding, base::TimePoint deadline)
{
    m_impl->login.require_writable();
    WireTable arguments(binding.arguments);
    m_impl->session.call<amqp_exchange_bind_ok_t>(
        AMQP_EXCHANGE_BIND_METHOD,
        amqp_exchange_bind_t{.ticket = 0,
                             .destination = short_text("exchange name", binding.destination),
                             .source = short_text("exchange name", binding.source),
                             .routing_key = short_text("routing key", binding.routing_key),
                             .nowait = 0,
                             .arguments = arguments.get()},
        AMQP_EXCHANGE_BIND_OK_METHOD, deadline);
}

void Connection::unbind_queue(BindingSpec const& binding, base::TimePoint deadline)
{
    m_impl->login.require_writable();
    WireTable arguments(binding.arguments);
    m_impl->session.call<amqp_queue_unbind_ok_t>(
        AMQP_QUEUE_UNBIND_METHOD,
        amqp_queue_unbind_t{.ticket = 0,
                            .queue = short_text("queue name", binding.destination),
                            .exchange = short_text("exchange name", binding.source),
                            .routing_key = short_text("routing key", binding.routing_key),
                            .arguments = arguments.get()},
        AMQP_QUEUE_UNBIND_OK_METHOD, deadline);
}

void Connection::unbind_exchange(BindingSpec const& binding, base::TimePoint deadline)
{
    m_impl->login.require_writable();
    WireTable arguments(binding.arguments);
    m_impl->session.call<amqp_exchange_unbind_ok_t>(
        AMQP_EXCHANGE_UNBIND_METHOD,
        amqp_exchange_unbind_t{.ticket = 0,
                               .destination = short_text("exchange name", binding.destination),
                               .source = short_text("exchange name", binding.source),
                               .routing_key = short_text("routing key", binding.routing_key),
                               .nowait = 0,
                               .arguments = arguments.get()},
        AMQP_EXCHANGE_UNBIND_OK_METHOD, deadline);
}

void Connection::get(std::string const& queue)
{
    m_impl->login.require_writable();
    m_impl->session.require_channel();
    m_impl->session.send(AMQP_BASIC_GET_METHOD,
                         amqp_basic_get_t{.ticket = 0, .queue = short_text("queue name", queue), .no_ack = 0});
}

void Connection::select_confirms(base::TimePoint deadline)
{
    m_impl->session.call<amqp_confirm_select_ok_t>(AMQP_CONFIRM_SELECT_METHOD, amqp_confirm_select_t{.nowait = 0},
                                                   AMQP_CONFIRM_SELECT_OK_METHOD, deadline);
}

void Connection::set_prefetch(std::uint16_t count, base::TimePoint deadline)
{
    m_impl->session.call<amqp_basic_qos_ok_t>(
        AMQP_BASIC_QOS_METHOD, amqp_basic_qos_t{.prefetch_size = 0, .prefetch_count = count, .global = 0},
        AMQP_BASIC_QOS_OK_METHOD, deadline);
}

std::string Connection::consume(std::string const& queue, ConsumeOptions const& options, base::TimePoint deadline)
{
    m_impl->login.require_writable();
    WireTable arguments(options.arguments);
    // A quorum queue takes back the messages of a channel in the order of its consumer tags. The broker's own tags are
    // random, and would shuffle what several subscriptions have held.
    auto const tag = fmt::format("rmqha-{:010}", ++m_impl->subscriptions);
    auto const& ok =
        m_impl->session.call<amqp_basic_consume_ok_t>(AMQP_BASIC_CONSUME_METHOD,
                                                      amqp_basic_consume_t{.ticket = 0,
                                                                           .queue = short_text("queue name", queue),
                                                                           .consumer_tag = bytes_of(tag),
                                                                           .no_local = 0,
                                                                           .no_ack = options.no_ack,
                                                                           .exclusive = options.exclusive,
                                                                           .nowait = 0,
                                                                           .arguments = arguments.get()},
                                                      AMQP_BASIC_CONSUME_OK_METHOD, deadline);
    return text(ok.consumer_tag);
}

void Connection::cancel(std::string const& consumer_tag, base::TimePoint deadline)
{
    m_impl->session.call<amqp_basic_cancel_ok_t>(
        AMQP_BASIC_CANCEL_METHOD, amqp_basic_cancel_t{.consumer_tag = bytes_of(consumer_tag), .nowait = 0},
        AMQP_BASIC_CANCEL_OK_METHOD, deadline);
}

void Connection::publish(Publication const& message)
{
    m_impl->login.require_writable();
    m_impl->session.require_channel();
    auto& link = m_impl->session.link();
    auto const before = link.unsent();
    try {
        m_impl->session.send(AMQP_BASIC_PUBLISH_METHOD,
                             amqp_basic_publish_t{.ticket = 0,
                                                  .exchange = short_text("exchange name", message.exchange),
                                                  .routing_key = short_text("routing key", message.routing_key),
                                                  .mandatory = message.mandatory,
                                                  .immediate = 0});
        append_content(link.out(), m_impl->session.channel(), message, link.frame_max());
    } catch (base::Error const&) {
        link.out().truncate(before);
        throw;
    }
}

void Connection::ack(std::uint64_t tag, bool multiple)
{
    m_impl->session.require_channel();
    m_impl->session.settle(AMQP_BASIC_ACK_METHOD, amqp_basic_ack_t{.delivery_tag = tag, .multiple = multiple});
}

void Connection::reject(std::uint64_t tag, bool multiple, bool requeue)
{
    m_impl->session.require_channel();
    m_impl->session.settle(AMQP_BASIC_NACK_METHOD,
                           amqp_basic_nack_t{.delivery_tag = tag, .multiple = multiple, .requeue = requeue});
}

std::size_t Connection::unsent() const
{
    return m_impl->session.link().unsent();
}

bool Connection::blocked() const
{
    return m_impl->session.blocked();
}

bool Connection::pump(Wait const& wait)
{
    return m_impl->session.link().pump(wait);
}

Readiness Connection::readiness() const
{
    return m_impl->session.link().readiness();
}

bool Connection::open_next(base::TimePoint deadline)
{
    return m_impl->session.open_next(deadline);
}

void Connection::reopen(base::TimePoint deadline)
{
    m_impl->session.reopen_channel(deadline);
}

void Connection::close(base::TimePoint deadline) noexcept
{
    m_impl->session.listen(nullptr);
    try {
        // A blocked connection reads nothing, not even our goodbye: do not wait for an answer to it.
        m_impl->session.close(blocked() ? std::chrono::steady_clock::now() : deadline);
        m_impl->alive = false;
    } catch (...) {
        m_impl->session.link().transport().abandon();
    }
}

} // namespace rmqha::amqp
