#include "amqp/property_list.hpp"
#include "base/stop.hpp"
#include "release/features.hpp"
#include "support/memory_broker.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace rmqha::test {

namespace {

using amqp::Failure;
using amqp::FailureKind;
using base::TimePoint;

constexpr std::uint16_t k_denied = 403;
constexpr std::uint16_t k_missing = 404;
constexpr std::uint16_t k_refused = 406;

nlohmann::json json_of(amqp::Table const& table)
{
    auto object = nlohmann::json::object();
    for (auto const& [name, value] : table) {
        if (auto const* const text = std::get_if<std::string>(&value.data)) {
            object[name] = *text;
        } else if (auto const* const number = std::get_if<std::int64_t>(&value.data)) {
            object[name] = *number;
        } else { // a time in a stream, which all its messages are older than
            object[name] = "next";
        }
    }
    return object;
}

class MemoryChannel final : public amqp::Channel {
public:
    MemoryChannel(MemoryBroker& broker, base::Stop const& stop) : m_broker(broker), m_stop(&stop) {}
    MemoryChannel(MemoryChannel const&) = delete;
    MemoryChannel& operator=(MemoryChannel const&) = delete;
    // NOLINTNEXTLINE(bugprone-exception-escape): the JSON that it builds is well formed
    ~MemoryChannel() override
    {
        end_channel();
        std::scoped_lock const lock(m_broker.mutex);
        m_broker.queues.erase(m_exclusive);
    }

    void listen(amqp::Listener* listener) override { m_listener = listener; }
    void heed(base::Stop const& stop) override { m_stop = &stop; }

    amqp::QueueState declare_queue(amqp::QueueSpec const& spec, TimePoint deadline) override
    {
        amqp::QueueState state{.name = spec.name};
        request((spec.passive ? "find " : "declare ") + spec.name, deadline, [&] {
            if (json_of(spec.arguments).value("x-message-ttl", 0) < 0) {
                throw Failure(FailureKind::channel_closed, "PRECONDITION_FAILED - invalid arg 'x-message-ttl'", 406);
            }
            if (!spec.passive && m_broker.stale_declares[spec.name]-- > 0) {
                throw Failure(FailureKind::channel_closed, "PRECONDITION_FAILED - inequivalent arg 'x-queue-type'",
                              406);
            }
            if (!spec.passive) {
                auto const arguments = json_of(spec.arguments);
                m_broker.queues.try_emplace(spec.name,
                                            MemoryQueue{arguments.value("x-queue-type", "classic"), arguments});
            }
            if (spec.exclusive) {
                m_exclusive = spec.name;
            }
            auto const& one = queue(spec.name);
            if (one.type == "stream") {
                state.messages = one.last_tick["messages"];
            } else if (!one.is_slow) {
                state.messages = static_cast<std::uint32_t>(one.ready.size());
                state.consumers =
                    static_cast<std::uint32_t>(one.consumers + (one.type == "quorum" ? one.held.size() : 0));
            }
        });
        return state;
    }

    std::uint32_t delete_queue(std::string const& name, TimePoint deadline) override
    {
        std::size_t deleted = 0;
        request("delete " + name, deadline, [&] {
            if (auto const queue = m_broker.queues.extract(name)) {
                deleted = queue.mapped().ready.size();
            }
            std::erase_if(m_broker.bindings, [&](auto const& one) { return one.queue == name; });
        });
        return static_cast<std::uint32_t>(deleted);
    }
    void bind_exchange(amqp::BindingSpec const& /*binding*/, TimePoint /*deadline*/) override { unused(); }
    void ask_for_queue(std::string const& /*name*/) override {}

    void declare_exchange(amqp::ExchangeSpec const& exchange, TimePoint deadline) override
    {
        request("declare exchange", deadline, [&] { m_broker.exchanges[exchange.name] = exchange.type; });
    }
    void delete_exchange(std::string const& name, TimePoint deadline) override
    {
        request("delete exchange", deadline, [&] {
            m_broker.exchanges.erase(name);
            std::erase_if(m_broker.bindings, [&](auto const& one) { return one.exchange == name; });
        });
    }
    void bind_queue(amqp::BindingSpec const& binding, TimePoint deadline) override
    {
        request("bind " + binding.destination, deadline, [&] {
            queue(binding.destination);
            m_broker.bindings.insert({binding.source, binding.destination, binding.routing_key});
        });
    }
    void unbind_queue(amqp::BindingSpec const& binding, TimePoint deadline) override
    {
        request("unbind " + binding.destination, deadline, [&] {
            m_broker.bindings.erase({binding.source, binding.destination, binding.routing_key});
        });
    }
    void unbind_exchange(amqp::BindingSpec const& /*binding*/, TimePoint deadline) override
    {
        request("unbind exchange", deadline, [] {});
    }
    void select_confirms(TimePoint deadline) override
    {
        request("confirms", deadline, [] {});
    }
    void set_prefetch(std::uint16_t count, TimePoint deadline) override
    {
        request("prefetch", deadline, [&] { m_prefetch = count; });
    }

    std::string consume(std::string const& name, amqp::ConsumeOptions const& options, TimePoint deadline) override
    {
        request("consume " + name, deadline, [&] {
            auto& one = queue(name);
            auto const offset = json_of(options.arguments).value("x-stream-offset", nlohmann::json());
            if (one.type == "stream" && m_prefetch == 0) {
                refuse(k_refused, "consumer prefetch count is not set for stream");
            }
            if (one.type != "stream" && !offset.is_null()) {
                refuse(k_refused, "invalid arg 'x-stream-offset' of queue type rabbit_" + one.type + "_queue");
            }
            auto const size = one.ready.size();
            m_offset = offset.is_number()  ? offset.get<std::size_t>()
                       : offset == "first" ? 0
                                           : size - (offset == "last" && size > 0 ? 1 : 0);
            m_consumed = name;
            ++one.consumers;
        });
        return "tag";
    }
    void cancel(std::string const& /*consumer_tag*/, TimePoint deadline) override
    {
        request("cancel", deadline, [this] { end_consumer(); });
    }

    void get(std::string const& name) override
    {
        m_unsent.emplace_back("get " + name, [this, name] {
            if (queue(name).ready.empty()) {
                m_events.emplace_back([](amqp::Listener& listener) { listener.on_empty(); });
            } else {
                deliver(name);
            }
        });
    }
    void publish(amqp::Publication const& message) override
    {
        StoredMessage const stored{message.body, message.routing_key, amqp::decoded(message.encoded_properties)};
        m_unsent.emplace_back("publish", [this, stored, exchange = message.exchange] { route(exchange, stored); });
    }
    void ack(std::uint64_t tag, bool multiple) override
    {
        m_unsent.emplace_back("ack", [this, tag, multiple] { settle(tag, multiple, Fate::done); });
    }
    void reject(std::uint64_t tag, bool multiple, bool /*requeue*/) override
    {
        bool const counts = !release::has(m_broker.version, release::Feature::uncounted_nacks);
        m_unsent.emplace_back(
            "nack", [this, tag, multiple, counts] { settle(tag, multiple, counts ? Fate::failed : Fate::returned); });
    }

    std::size_t unsent() const override { return m_unsent.size(); }
    bool blocked() const override { return false; }
    amqp::Readiness readiness() const override { return {}; }

    bool pump(amqp::Wait const& wait) override
    {
        if (wait.heed_stop) {
            m_stop->throw_if_requested();
        }
        {
            std::scoped_lock const lock(m_broker.mutex);
            send(wait.deadline);
            for (auto found = m_broker.queues.find(m_consumed);
                 found != m_broker.queues.end() && (m_prefetch == 0 || m_unacknowledged.size() < m_prefetch) &&
                 found->second.ready.size() > (found->second.type == "stream" ? m_offset : 0);) {
                deliver(m_consumed);
            }
        }
        if (tell()) {
            return true;
        }
        // Time passes only when the other thread of a move has nothing to say either.
        constexpr int k_real_wait_ms = 2;
        auto const now = m_broker.clock.now();
        if (wait.also.empty() ||
            ::poll(wait.also.data(), wait.also.size(), wait.deadline > now ? k_real_wait_ms : 0) == 0) {
            m_broker.clock.sleep_until(std::min(wait.deadline, now + std::chrono::milliseconds(250)), m_never);
        }
        return false;
    }

    void reopen(TimePoint /*deadline*/) override
    {
        end_channel();
        m_events.clear();
    }
    // NOLINTNEXTLINE(bugprone-exception-escape): as in the destructor
    void close(TimePoint deadline) noexcept override
    {
        try {
            std::scoped_lock const lock(m_broker.mutex);
            send(deadline);
        } catch (std::exception const&) { // NOLINT(bugprone-empty-catch): it ends all the same
        }
        end_channel();
    }

private:
    enum class Fate { done, returned, failed };

    [[noreturn]] static void unused() { throw std::logic_error("no command of the tests asks for this"); }

    [[noreturn]] void refuse(std::uint16_t code, std::string const& text)
    {
        end_channel();
        throw amqp::failure_of_close(true, code, text);
    }

    MemoryQueue& queue(std::string const& name)
    {
        auto const found = m_broker.queues.find(name);
        if (found == m_broker.queues.end()) {
            refuse(k_missing, "NOT_FOUND - no queue '" + name + "' in vhost '/'");
        }
        return found->second;
    }

    void perform(std::string const& label, TimePoint deadline, std::function<void()> const& work)
    {
        using Kind = Mishap::Kind;
        auto const mishap = m_broker.begin_request(label);
        if (!mishap || mishap->kind == Kind::missing_field) {
            return work();
        }
        m_broker.clock.advance(std::chrono::seconds(1)); // or whoever tries again at once would never meet a deadline
        if (mishap->kind == Kind::refusal) {
            refuse(k_denied, "ACCESS_REFUSED - access refused");
        }
        if (mishap->kind == Kind::not_found) {
            refuse(k_missing, "NOT_FOUND - home node is down or inaccessible");
        }
        if (mishap->kind == Kind::lost_answer) {
            work();
        } else if (mishap->kind == Kind::silence) {
            m_broker.clock.sleep_until(std::min(deadline, m_broker.clock.now() + std::chrono::minutes(1)), m_never);
        }
        end_channel();
        throw Failure(mishap->kind == Kind::silence ? FailureKind::timed_out : FailureKind::lost, "connection lost");
    }

    void send(TimePoint deadline)
    {
        while (!m_unsent.empty()) {
            auto const [label, work] = m_unsent.front();
            m_unsent.pop_front();
            perform(label, deadline, work);
        }
    }

    /// What was sent before its answer arrives before it.
    void request(std::string const& label, TimePoint deadline, std::function<void()> const& work)
    {
        m_stop->throw_if_requested();
        {
            std::scoped_lock const lock(m_broker.mutex);
            send(deadline);
            perform(label, deadline, work);
        }
        tell();
    }

    bool tell()
    {
        auto const events = std::exchange(m_events, {});
        for (auto const& event : events) {
            if (m_listener != nullptr) {
                event(*m_listener);
            }
        }
        return !events.empty();
    }

    void route(std::string const& exchange, StoredMessage const& message)
    {
        std::set<std::string> names;
        for (auto const& field : message.properties.headers) {
            if (field.name == "BCC") {
                names.insert(std::get<std::string>(std::get<amqp::Array>(field.value.data).at(0).data));
            }
        }
        if (exchange.empty()) {
            names.insert(message.routing_key);
        } else if (!m_broker.exchanges.contains(exchange)) {
            refuse(k_missing, "NOT_FOUND - no exchange '" + exchange + "' in vhost '/'");
        }
        for (auto const& binding : m_broker.bindings) {
            if (binding.exchange == exchange) {
                names.insert(binding.queue);
            }
        }
        std::erase_if(names, [this](std::string const& name) { return !m_broker.queues.contains(name); });
        amqp::Confirm confirm{.tag = ++m_published};
        for (auto const& name : names) {
            confirm.positive = !queue(name).is_full;
            if (confirm.positive) {
                queue(name).ready.push_back(message);
            }
        }
        m_events.emplace_back([=, is_routed = !names.empty()](amqp::Listener& listener) {
            if (!is_routed) {
                listener.on_return({312, "NO_ROUTE", exchange, message.routing_key, message.properties, message.body});
            }
            listener.on_confirm(confirm);
        });
    }

    void deliver(std::string const& name)
    {
        auto& one = queue(name);
        bool const is_stream = one.type == "stream";
        auto const message = one.ready.at(is_stream ? m_offset : 0);
        amqp::Delivery delivery{.consumer_tag = "tag",
                                .delivery_tag = ++m_delivered,
                                .redelivered = message.returns > 0,
                                .routing_key = message.routing_key,
                                .properties = message.properties,
                                .body = message.body};
        if (is_stream) {
            delivery.properties.headers.push_back({"x-stream-offset", {static_cast<std::int64_t>(m_offset++)}});
        } else {
            one.ready.pop_front();
            ++one.unacknowledged;
            m_unacknowledged.emplace(m_delivered, std::pair(name, message));
        }
        if (one.type == "quorum" && message.returns > 0) {
            delivery.properties.headers.push_back({"x-delivery-count", {message.returns}});
        }
        m_events.emplace_back([delivery](amqp::Listener& listener) mutable {
            if (listener.wants_encoded_properties()) {
                delivery.encoded_properties = amqp::encoded(std::exchange(delivery.properties, {}));
            }
            listener.on_delivery(std::move(delivery));
        });
    }

    /// Tag 0 stands for all.
    void settle(std::uint64_t tag, bool multiple, Fate fate)
    {
        auto const first = multiple ? m_unacknowledged.begin() : m_unacknowledged.lower_bound(tag);
        auto const end = tag == 0 ? m_unacknowledged.end() : m_unacknowledged.upper_bound(tag);
        for (auto at = end; at != first;) {
            auto& [name, message] = (--at)->second;
            auto const found = m_broker.queues.find(name);
            if (found == m_broker.queues.end()) {
                continue;
            }
            auto& one = found->second;
            --one.unacknowledged;
            message.returns += fate == Fate::failed ? 1 : 0;
            auto const set = m_broker.setting(name, "delivery-limit");
            auto const limit = set.is_null() ? release::k_default_delivery_limit : set.get<int>();
            if (fate != Fate::done && (one.type != "quorum" || limit < 0 || message.returns <= limit)) {
                one.ready.push_front(message);
            }
        }
        m_unacknowledged.erase(first, end);
    }

    void end_consumer()
    {
        if (auto const found = m_broker.queues.find(std::exchange(m_consumed, {})); found != m_broker.queues.end()) {
            --found->second.consumers;
        }
    }

    void end_channel()
    {
        std::scoped_lock const lock(m_broker.mutex);
        m_broker.catch_up();
        end_consumer();
        settle(0, true, Fate::failed);
        m_unsent.clear();
        m_delivered = m_published = 0;
        m_prefetch = 0;
    }

    MemoryBroker& m_broker;
    base::Stop const* m_stop;
    base::Stop const m_never;
    amqp::Listener* m_listener = nullptr;
    std::deque<std::pair<std::string, std::function<void()>>> m_unsent;
    std::vector<std::function<void(amqp::Listener&)>> m_events;
    std::map<std::uint64_t, std::pair<std::string, StoredMessage>> m_unacknowledged; ///< with their queues, by tag
    std::string m_consumed;                                                          ///< the queue
    std::string m_exclusive;                                                         ///< likewise
    std::size_t m_offset = 0;
    std::uint16_t m_prefetch = 0;
    std::uint64_t m_delivered = 0;
    std::uint64_t m_published = 0;
};

} // namespace

client::Dial MemoryBroker::make_dial(config::Settings const& /*settings*/, base::Credentials const& /*credentials*/,
                                     std::string const& /*command*/)
{
    return [this](config::Node const& node, TimePoint deadline, base::Stop const& stop) {
        std::scoped_lock const lock(mutex);
        client::Attempt attempt{.node = node};
        auto const problem = begin_request("connect");
        if (!problem) {
            attempt.channel = std::make_unique<MemoryChannel>(*this, stop);
            attempt.server = amqp::Server{.product = "RabbitMQ", .version = version};
        } else if (problem->kind == Mishap::Kind::silence) {
            clock.sleep_until(deadline, stop);
            attempt.failure = Failure(FailureKind::timed_out, "no answer");
        } else {
            attempt.failure =
                Failure(problem->kind == Mishap::Kind::refusal ? FailureKind::denied : FailureKind::refused, "refused");
        }
        return attempt;
    };
}

} // namespace rmqha::test
