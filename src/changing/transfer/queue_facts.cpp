#include "transfer/queue_facts.hpp"

#include "base/advice.hpp"
#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/poll.hpp"
#include "base/units.hpp"
#include "management/clients.hpp"
#include "management/fields.hpp"
#include "management/own_queues.hpp"
#include "output/console.hpp"
#include "policy/in_force.hpp"
#include "policy/requests.hpp"
#include "release/features.hpp"
#include "session/amqp.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/counter.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::transfer {

namespace {

constexpr base::milliseconds k_api_timeout{5'000};

session::Management api_for(session::Session& session, base::milliseconds timeout)
{
    return {session, std::min(session.deadline(base::milliseconds::max()), session.clock.now() + timeout)};
}

/// Null without an answer.
nlohmann::json optional_answer(session::Session& session, std::string const& path)
{
    auto const result = api_for(session, k_api_timeout).get(path, k_api_timeout);
    auto const* const response = std::get_if<http::Response>(&result);
    constexpr int k_ok = 200;
    return response != nullptr && response->status == k_ok ? base::parsed_json<nlohmann::json>(response->body)
                                                           : nlohmann::json();
}

/// From RabbitMQ 3.9 on every type refuses a consumer with an offset and no prefetch limit, each in its own words.
std::string probed_type(session::Amqp& amqp, std::string const& queue)
{
    if (!release::has(amqp.version(), release::Feature::streams)) {
        return "";
    }
    auto const refusal = amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.consume(queue, {.arguments = {{"x-stream-offset", {std::string("next")}}}}, deadline);
        channel.reopen(deadline); // a stream, on a broker with a default prefetch limit
    });
    auto const says = [&](std::string_view part) { return std::string_view(refusal->what()).contains(part); };
    if (!refusal || says("prefetch count is not set") || says("replica on the local node")) {
        return "stream";
    }
    return says("queue type rabbit_quorum_queue") ? "quorum" : says("queue type rabbit_classic_queue") ? "classic" : "";
}

/// Source: get_delayed_retry_config() in rabbit_quorum_queue.erl, and should_delay() in rabbit_fifo.erl, of 4.3.
base::milliseconds return_delay_of(topology::Queue const& queue, topology::Policies const& policies)
{
    management::PolicyQueue const subject{.name = queue.name, .type = queue.type, .arguments = queue.arguments};
    auto const definition = policies.effective(queue).definition;
    auto const value = [&](char const* key) {
        return policy::value_at(subject, definition, key, policies.rules()).value_or("");
    };
    auto const type = value("delayed-retry-type");
    auto const least = base::parse_integer(value("delayed-retry-min"), 1, INT64_MAX);
    if (queue.type != "quorum" || !least || (type != R"("all")" && type != R"("returned")")) {
        return base::milliseconds(0);
    }
    return base::milliseconds(base::parse_integer(value("delayed-retry-max"), 1, INT64_MAX).value_or(*least));
}

} // namespace

QueueFacts inspect_queue(session::Session& session, session::Amqp& amqp, std::string const& name)
{
    QueueFacts facts{.queue = {.name = name, .type = ""}, .vhost = session.settings().vhost};
    auto const state = amqp.queue_state(name);
    facts.version = amqp.version();
    facts.ready = state.messages;
    facts.consumers = state.consumers;
    try {
        auto api = api_for(session, k_api_timeout);
        auto const queue = management::has_address(name) ? topology::get_queue(api, facts.vhost, name) : std::nullopt;
        if (!queue) {
            facts.why_unknown = "the management API does not show it";
            return facts;
        }
        topology::Policies const policies(facts.version, facts.vhost, policy::get_policies(api, facts.vhost));
        facts.behavior = policies.behavior(*queue);
        facts.delays_retries = queue->arguments.contains("x-delayed-retry-type") ||
                               policies.effective(*queue).definition.contains("delayed-retry-type");
        if (release::has(facts.version, release::Feature::delayed_retries)) {
            facts.return_delay = return_delay_of(*queue, policies);
        }
        facts.queue = *queue;
    } catch (base::Error const& error) {
        session.console.detail(error.what());
        facts.why_unknown = error.code() == base::ExitCode::denied ? "this user may not use the management API"
                                                                   : "the management API did not answer";
    }
    return facts;
}

QueueFacts inspect_for_reading(session::Session& session, session::Amqp& amqp, std::string const& name)
{
    auto facts = inspect_queue(session, amqp, name);
    if (!facts.behavior) {
        facts.queue.type = probed_type(amqp, name);
    }
    return facts;
}

bool is_shared_request(std::string_view url)
{
    auto const has = [&](std::string_view part) { return url.contains(part); };
    return has("/api/policies/") || has("/api/operator-policies/") || has("/api/topic-permissions/") ||
           url.ends_with("/connections?columns=protocol") ||
           (has("/api/exchanges/") && !url.ends_with("/bindings/destination"));
}

std::optional<std::uint64_t> ready_bytes(session::Session& session, QueueFacts const& facts)
{
    if (facts.ready == 0) {
        return 0;
    }
    constexpr auto k_statistics_delay = std::chrono::seconds(12);
    constexpr auto k_pause = std::chrono::milliseconds(500);
    auto const path = management::path_of("/api/queues", facts.vhost, facts.queue.name);
    std::optional<std::uint64_t> bytes;
    auto const is_current = [&] {
        auto const queue = optional_answer(session, path);
        bytes = management::number(queue, "message_bytes_ready");
        return bytes && (facts.consumers > 0 || management::number(queue, "messages_ready") >= facts.ready);
    };
    return base::poll_until({session.clock, session.stop, session.clock.now() + k_statistics_delay, k_pause},
                            is_current)
               ? bytes
               : std::nullopt;
}

std::uint64_t last_ready_bytes(session::Session& session, QueueFacts const& facts)
{
    auto const path = management::path_of("/api/queues", facts.vhost, facts.queue.name);
    auto const bytes = management::number(optional_answer(session, path), "message_bytes_ready");
    return facts.ready > 0 && bytes ? *bytes : 0;
}

std::uint64_t segments_of(session::Session& session, QueueFacts const& facts, std::uint64_t messages)
{
    auto const path = management::path_of("/api/queues", facts.vhost, facts.queue.name);
    auto& clock = session.clock;
    nlohmann::json stream;
    base::poll_until({clock, session.stop, clock.now() + 2 * topology::k_tick_time, std::chrono::seconds(1)}, [&] {
        stream = optional_answer(session, path);
        return stream.is_null() || management::number(stream, "messages") >= std::max(messages, facts.ready);
    });
    return management::number(stream, "segments").lower_bound();
}

topology::QueueCount last_count(session::Session& session, QueueFacts const& facts)
{
    topology::Depth depth{.type = facts.queue.type};
    try {
        auto api = api_for(session, k_api_timeout);
        depth = facts.behavior ? topology::get_depth(api, facts.vhost, facts.queue.name).value_or(depth) : depth;
    } catch (base::Error const& error) {
        session.console.detail(error.what());
    }
    return topology::count_of({.depth = depth});
}

std::optional<std::uint64_t> held_by_others(session::Session& session, QueueFacts const& facts,
                                            topology::QueueCount const& last, bool may_wait)
{
    if (last.total.exact || (facts.consumers > 0 && last.unacknowledged > 0U)) {
        return last.unacknowledged.lower_bound();
    }
    if (facts.consumers == 0) { // to a quorum queue, any client that holds a message is a consumer
        return 0;
    }
    if (!may_wait || !facts.behavior) {
        return std::nullopt;
    }
    auto const count = topology::Counter(session, k_api_timeout)
                           .count(facts.vhost, facts.queue.name, {.wait = topology::CountOptions::Wait::for_exact});
    return count.total.exact ? std::optional(count.unacknowledged.lower_bound()) : std::nullopt;
}

void warn_of_spare(session::Session& session, QueueFacts const& facts)
{
    auto const spare = facts.queue.name + std::string(management::k_spare_suffix);
    if (facts.behavior && management::has_name(optional_answer(session, management::queue_path(facts.vhost, spare) +
                                                                            "?disable_stats=true"))) {
        session.console.warn_incomplete(base::advice("queue \"{}\" is being migrated, so messages may be in \"{}\"; if "
                                                     "that was interrupted, finish it with `{}`",
                                                     facts.queue.name, spare,
                                                     base::command("rmqha queue migrate --in-place")));
    }
}

std::unique_ptr<topology::Model const> vhost_model(session::Session& session)
{
    constexpr base::milliseconds k_timeout{30'000};
    try {
        auto api = api_for(session, k_timeout);
        return std::make_unique<topology::Model const>(topology::get_topology(api, session.settings().vhost));
    } catch (base::Error const& error) {
        session.console.detail(error.what());
        return nullptr;
    }
}

std::vector<topology::Binding> bindings_into(session::Session& session, std::string const& queue)
{
    if (!management::has_address(queue)) {
        return {};
    }
    auto const path = management::queue_path(session.settings().vhost, queue) + "/bindings";
    auto const answer = topology::read_bindings(api_for(session, k_api_timeout).get(path, k_api_timeout));
    return management::value_of(answer) == nullptr ? std::vector<topology::Binding>{} : *management::value_of(answer);
}

std::optional<topology::Topology> exchange_with_bindings(session::Session& session, std::string const& exchange)
{
    if (!management::has_address(exchange)) {
        return std::nullopt;
    }
    auto const& vhost = session.settings().vhost;
    auto const path = management::path_of("/api/exchanges", vhost, exchange);
    auto const object = optional_answer(session, path + "?disable_stats=true");
    auto const is_internal = management::truth(object, "internal");
    auto const answer =
        topology::read_bindings(api_for(session, k_api_timeout).get(path + "/bindings/source", k_api_timeout));
    if (!is_internal || management::value_of(answer) == nullptr) {
        return std::nullopt;
    }
    return topology::Topology{
        .version = {},
        .vhost = vhost,
        .exchanges = {{.name = exchange, .type = management::text(object, "type"), .internal = *is_internal}},
        .bindings = *management::value_of(answer)};
}

std::optional<std::string> writable_topics(session::Session& session, std::string const& exchange)
{
    auto const permissions = optional_answer(
        session, management::path_of("/api/topic-permissions", session.settings().vhost, session.credentials().user));
    for (auto const& one : permissions) {
        if (management::text(one, "exchange") == exchange) {
            return management::text(one, "write");
        }
    }
    return std::nullopt;
}

std::string login_name(session::Session& session)
{
    return management::text(optional_answer(session, management::path::k_whoami), "name");
}

base::Told<std::size_t> amqp10_connections(session::Session& session, bool streams)
{
    auto const path =
        fmt::format("/api/vhosts/{}/connections?columns=protocol", base::percent_encoded(session.settings().vhost));
    auto const answer = management::read_connections(api_for(session, k_api_timeout).get(path, k_api_timeout));
    auto const* const connections = management::value_of(answer);
    if (connections == nullptr) {
        return {};
    }
    auto const count = std::ranges::count_if(*connections, [&](management::ClientConnection const& one) {
        return one.uses_amqp10() || (streams && one.protocol == "stream");
    });
    bool const are_all_known = std::ranges::count(*connections, "", &management::ClientConnection::protocol) == 0;
    return count > 0 || are_all_known ? base::Told<std::size_t>(count) : std::nullopt;
}

bool has_tag(session::Session& session, std::string const& tag)
{
    auto const tags = management::tags(optional_answer(session, management::path::k_whoami));
    return std::ranges::contains(tags, tag);
}

} // namespace rmqha::transfer
