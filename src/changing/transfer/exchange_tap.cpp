#include "transfer/exchange_tap.hpp"

#include "base/error.hpp"
#include "base/random.hpp"
#include "management/request.hpp"
#include "output/console.hpp"
#include "session/management.hpp"
#include "topology/binding_arguments.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::transfer {
namespace {

constexpr base::milliseconds k_following_time = std::chrono::seconds(5);

/// "direct", "fanout", "topic" or "headers".
std::string tappable_type(topology::Exchange const& exchange)
{
    auto type = topology::routing_type(exchange);
    if (type != "direct" && type != "fanout" && type != "topic" && type != "headers") {
        throw base::Error(base::ExitCode::no,
                          fmt::format(R"(exchange "{}": with the type {}, a further queue may get a share of the )"
                                      "messages instead of copies",
                                      exchange.name, type),
                          "Look into one of its queues instead: " + base::command("rmqha consume QUEUE --peek"));
    }
    return type;
}

/// Whether an existing binding takes every message that a new one with this key would.
bool is_routed_anyway(std::string const& type, topology::Binding const& existing, std::string const& key)
{
    if (type == "fanout" || type == "headers") {
        return type == "fanout" || existing.arguments.empty();
    }
    bool const is_literal = key.find_first_of("*#") == std::string::npos;
    return existing.routing_key == key ||
           (type == "topic" &&
            (existing.routing_key == "#" || (is_literal && topology::topic_matches(existing.routing_key, key))));
}

bool gets_held_dead_letters(topology::Model const& model, std::string const& exchange)
{
    return std::ranges::any_of(model.topology().queues, [&](topology::Queue const& queue) {
        auto const behavior = model.behavior(queue);
        return behavior.at_least_once && behavior.dead_letter_exchange == exchange;
    });
}

/// Without those of taps.
std::vector<topology::Binding const*> lasting_bindings(topology::Model const& model, std::string const& exchange)
{
    std::vector<topology::Binding const*> bindings;
    std::ranges::copy_if(model.bindings_from(exchange), std::back_inserter(bindings),
                         [](auto const* one) { return !one->destination.name.starts_with("rmqha.tap."); });
    return bindings;
}

std::vector<amqp::BindingSpec> copies_of(std::span<topology::Binding const* const> bindings)
{
    std::set<std::pair<std::string, topology::Arguments>> seen;
    std::vector<amqp::BindingSpec> copies;
    for (auto const* const one : bindings) {
        if (auto const arguments = topology::exact_arguments(*one);
            arguments && seen.emplace(one->routing_key, one->arguments).second) {
            copies.push_back({one->source, "", one->routing_key, *arguments});
        }
    }
    return copies;
}

/// Its arguments beat any policy, which might refuse messages or send the dropped ones to a real queue.
amqp::QueueSpec bounded_queue(std::string const& name, std::int64_t length, std::string const& overflow)
{
    constexpr std::int64_t k_most_bytes = 256 << 20;
    return {.name = name,
            .durable = false,
            .exclusive = true,
            .arguments = {{"x-queue-type", {std::string("classic")}},
                          {"x-max-length", {length}},
                          {"x-max-length-bytes", {k_most_bytes}},
                          {"x-overflow", {std::string("drop-head")}},
                          {"x-dead-letter-exchange", {std::string()}},
                          {"x-dead-letter-routing-key", {overflow}}}};
}

} // namespace

TapPlan plan_tap(topology::Model const& model, TapOrder const& order)
{
    constexpr std::size_t k_most_followed = 1000; // bindings: they are read again each second
    auto const& [exchange, keys, may_take_unroutable] = order;
    if (exchange.empty() || exchange == "amq.default") {
        throw base::Error(base::ExitCode::no, "nothing can be bound to the default exchange",
                          "Look into the queue instead: " + base::command("rmqha consume QUEUE --peek"));
    }
    auto const* const found = model.exchange(exchange);
    if (found == nullptr) {
        throw base::Error(
            base::ExitCode::no,
            fmt::format(R"(exchange "{}" in vhost "{}": no such exchange)", exchange, model.topology().vhost),
            base::advice("See `{}`.", base::command("rmqha setup list exchanges")));
    }
    auto const type = tappable_type(*found);
    if (!keys.empty() && (type == "fanout" || type == "headers")) {
        base::fail(base::ExitCode::usage, R"(--binding-key: exchange "{}" has the type {}, which ignores keys)",
                   exchange, type);
    }
    auto const existing = lasting_bindings(model, exchange);
    auto const alternate = model.behavior(*found).alternate_exchange;
    TapPlan plan{.exchange = exchange};
    if (keys.empty() && (type == "direct" || alternate) && !existing.empty()) {
        plan.bindings = copies_of(existing);
        plan.follows = alternate.has_value();
        plan.warning =
            fmt::format("only messages that match one of its {}bindings are shown; --binding-key chooses others",
                        alternate ? "" : "present ");
        if (alternate) {
            plan.risk =
                fmt::format(R"(for a second or two after a binding is removed, its messages will not reach the )"
                            R"(alternate exchange "{}")",
                            *alternate);
        }
        return plan;
    }
    if (keys.empty() && type == "direct") {
        throw base::Error(base::ExitCode::usage,
                          fmt::format(R"(exchange "{}" is a direct exchange without bindings)", exchange),
                          "Name the routing keys with --binding-key.");
    }
    bool takes_unroutable = false;
    for (auto const& key : keys.empty() ? std::vector<std::string>{"#"} : keys) {
        plan.bindings.push_back({exchange, "", key});
        takes_unroutable = takes_unroutable || std::ranges::none_of(existing, [&](auto const* one) {
                               return is_routed_anyway(type, *one, key);
                           });
    }
    if (alternate) {
        plan.risk =
            fmt::format(R"({}messages that only this command matches will not reach the alternate exchange "{}")",
                        takes_unroutable ? "" : "if other bindings are removed, ", *alternate);
    } else if (takes_unroutable && gets_held_dead_letters(model, exchange)) {
        plan.risk =
            "dead letters that a quorum queue keeps because no queue takes them will be shown, and then dropped";
    } else if (found->auto_delete && existing.empty()) {
        plan.risk = "the exchange is auto-delete, and will be deleted when this command ends";
    } else if (takes_unroutable) {
        plan.risk =
            "mandatory messages that match no other binding will be confirmed, not returned to their publishers";
        plan.risk_key = k_unroutable_key;
    }
    bool const has_wildcards = keys.empty() || (type == "topic" && std::ranges::all_of(keys, [](auto const& key) {
                                                    return key.find_first_of("*#") != std::string::npos;
                                                }));
    if (takes_unroutable && !may_take_unroutable && !alternate && has_wildcards && !existing.empty() &&
        existing.size() <= k_most_followed) {
        return {.exchange = exchange,
                .bindings = copies_of(existing),
                .warning = fmt::format("only messages that match one of its bindings are shown; to see the others too, "
                                       "add --accept {}",
                                       k_unroutable_key),
                .follows = true,
                .keys = keys};
    }
    return plan;
}

ExchangeTap::ExchangeTap(std::vector<TapPlan> plans, Selection selection, session::Session& session)
    : m_plans(std::move(plans)),
      m_selection(std::move(selection)),
      m_session(session),
      m_amqp(session, {.command = "consume", .timeout = k_following_time, .quiet = true, .unstoppable = true})
{
}

std::string ExchangeTap::declare(amqp::Channel& channel, base::TimePoint deadline)
{
    constexpr std::int64_t k_most_copies = 10'000;
    constexpr int k_name_length = 12;
    bool const is_first = m_overflow_tag.empty();
    auto name = "rmqha.tap." + base::random_word(k_name_length);
    auto const overflow = name + ".dropped";
    channel.declare_queue(bounded_queue(overflow, 1, name + ".nowhere"), deadline);
    channel.declare_queue(bounded_queue(name, k_most_copies, overflow), deadline);
    channel.set_prefetch(1, deadline);
    m_overflow_tag = channel.consume(overflow, {}, deadline);
    std::scoped_lock const lock(m_mutex);
    m_name = name;
    auto const following = std::ranges::find_if(m_plans, &TapPlan::follows);
    bool const follows = following != m_plans.end();
    if (follows) {
        channel.declare_exchange(
            {.name = name, .type = "topic", .durable = false, .auto_delete = true, .internal = true}, deadline);
        for (auto const& key : following->keys.empty() ? std::vector<std::string>{"#"} : following->keys) {
            channel.bind_queue({.source = name, .destination = name, .routing_key = key}, deadline);
        }
    }
    std::vector<std::string> exchanges;
    for (auto const& plan : m_plans) {
        exchanges.push_back(plan.exchange);
        for (auto binding : plan.bindings) {
            binding.destination = name;
            plan.follows ? channel.bind_exchange(binding, deadline) : channel.bind_queue(binding, deadline);
        }
    }
    if (follows && !m_following) {
        m_amqp.connector(); // it asks the session, which the other thread may not
        m_following.emplace(std::chrono::seconds(1), [this] {
            try {
                for (auto& plan : m_plans) {
                    if (plan.follows) {
                        follow(plan);
                    }
                }
                m_is_behind = false;
            } catch (base::Error const&) {
                m_is_behind = true;
            }
        });
    }
    m_interrupted = !is_first;
    m_session.console.note(fmt::format(R"(watching exchange{} "{}"{})", exchanges.size() > 1 ? "s" : "",
                                       fmt::join(exchanges, R"(", ")"),
                                       is_first ? "" : " again; messages of the meantime are not shown"));
    return name;
}

void ExchangeTap::follow(TapPlan& plan)
{
    auto const path = management::path_of("/api/exchanges", m_session.settings().vhost, plan.exchange);
    auto api = session::Management::unstoppable(m_session, k_following_time);
    topology::Model const model({.version = {},
                                 .vhost = {},
                                 .bindings = api.get(path + "/bindings/source", topology::read_bindings, "bindings")});
    auto const wanted = copies_of(lasting_bindings(model, plan.exchange));
    std::scoped_lock const lock(m_mutex);
    auto const change = [this](auto const& bindings, auto const& except, auto method) {
        for (auto one : bindings) {
            if (std::ranges::none_of(except, [&](amqp::BindingSpec const& other) {
                    return other.routing_key == one.routing_key && other.arguments == one.arguments;
                })) {
                one.destination = m_name;
                m_amqp.call("", [&](amqp::Channel& channel, base::TimePoint end) { (channel.*method)(one, end); });
            }
        }
    };
    change(plan.bindings, wanted, &amqp::Channel::unbind_exchange);
    change(wanted, plan.bindings, &amqp::Channel::bind_exchange);
    plan.bindings = wanted;
    m_amqp.disconnect(); // nobody keeps its heartbeats
}

bool ExchangeTap::intercepts(amqp::Delivery const& delivery)
{
    if (bool const is_behind = m_is_behind; !std::exchange(m_was_behind, is_behind) && is_behind) {
        m_session.console.warn("cannot read the exchange's bindings: if one is removed now, its messages count as "
                               "routed until this command ends");
    }
    if (delivery.consumer_tag != m_overflow_tag) {
        return false;
    }
    if (!std::exchange(m_dropped, true)) {
        m_session.console.warn("cannot keep up: some messages are not shown; the other queues still get them");
    }
    return true;
}

bool ExchangeTap::selects(amqp::Delivery const& delivery)
{
    auto const match = m_selection.empty() ? Match::yes : m_selection.match({delivery, m_session.clock.wall()});
    if (match == Match::unknown_age && !std::exchange(m_told_of_age, true)) {
        m_session.console.warn("messages without a timestamp have no age, and are not shown");
    }
    if (match == Match::undecided) {
        m_session.console.warn_incomplete(undecided_text(1));
    }
    return match == Match::yes;
}

} // namespace rmqha::transfer
