#include "site/coverage.hpp"

#include "policy/pattern.hpp"
#include "site/names.hpp"
#include "topology/dead_letters.hpp"
#include "topology/delayed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::site {
namespace {

/// One more binding on an exchange of another type, such as x-consistent-hash, can take messages away from a queue.
bool routes_to_every_match(std::string const& type)
{
    return type == "direct" || type == "fanout" || type == "topic" || type == "headers";
}

bool belongs_to_client(topology::Queue const& queue)
{
    return queue.auto_delete || queue.exclusive || owner_of(queue) == topology::Owner::connection;
}

bool has_known_type(topology::Queue const& queue)
{
    return queue.type == "classic" || queue.type == "quorum" || queue.type == "stream";
}

void set_gap(QueueCoverage& queue, Gap gap, std::string note)
{
    queue.gap = gap;
    queue.note = std::move(note);
    queue.remedy = gap == Gap::default_exchange ? k_default_exchange_remedy
                   : gap == Gap::exchange_type  ? "use --extra-bcc"
                                                : "";
}

void add_bindings(topology::Model const& model, QueueCoverage& queue)
{
    for (auto const* const binding : model.bindings_to({topology::Kind::queue, queue.name})) {
        auto const* const exchange = model.exchange(binding->source);
        if (exchange == nullptr || is_site_local(binding->source)) {
            continue;
        }
        if (!routes_to_every_match(exchange->type)) {
            set_gap(queue, Gap::exchange_type,
                    fmt::format("messages from the {} exchange \"{}\" are not copied", exchange->type, exchange->name));
        } else {
            queue.bindings.push_back(*binding);
        }
    }
    if (queue.bindings.empty() && queue.gap == Gap::none) {
        set_gap(queue, Gap::default_exchange, "it has no binding, and the default exchange cannot be federated");
    }
}

/// How its copies differ from what it holds.
std::string limits_of_copies(topology::Model const& model, topology::Queue const& queue,
                             topology::QueueBehavior const& behavior)
{
    std::vector<std::string_view> notes;
    if (behavior.has_length_limit() && behavior.overflow != topology::Overflow::drop_head) {
        notes.emplace_back("rejected publishes are copied too, and a disaster delivers them");
    } else if (behavior.max_length) {
        notes.emplace_back("after a disaster, copies beyond its length limit wait for its consumers");
    }
    if (has_retry_loop(model, queue)) {
        notes.emplace_back("each round of its retry loop is copied, and a disaster can repeat all of them");
    }
    if (queue.arguments.contains("x-max-priority")) {
        notes.emplace_back("with mixed priorities, copies are not trimmed during a backlog");
    }
    return fmt::format("{}", fmt::join(notes, "; "));
}

struct Patterns {
    policy::Pattern queues;
    std::optional<policy::Pattern> extra_bcc;
};

QueueCoverage coverage_of_queue(topology::Model const& model, topology::Queue const& queue, Patterns const& patterns)
{
    QueueCoverage result{.vhost = model.topology().vhost,
                         .name = queue.name,
                         .behavior = model.behavior(queue),
                         .movable = !belongs_to_client(queue) && has_known_type(queue) && queue.type != "stream" &&
                                    !is_site_local(queue.name),
                         .is_lasting = !belongs_to_client(queue),
                         .is_durable = queue.durable};
    if (queue.type == "stream") {
        set_gap(result, Gap::stream, "the messages and offsets of a stream stay at their site");
    } else if (result.is_lasting && !has_known_type(queue)) {
        set_gap(result, Gap::queue_type, fmt::format("rmqha does not know the queue type \"{}\"", queue.type));
    } else if (is_transient(queue, result.behavior)) {
        set_gap(result, Gap::transient, "it is transient, expires, or belongs to one client");
    } else if (!patterns.queues.matches(queue.name)) {
        set_gap(result, Gap::excluded, "it does not match --queues");
    } else if (queue.name.size() > k_longest_queue_name) {
        set_gap(result, Gap::name, fmt::format("its name is longer than {} bytes", k_longest_queue_name));
    } else if (!can_federate(result.vhost)) {
        set_gap(result, Gap::name, "federation fails in a vhost whose name has characters outside Latin-1");
    } else if (is_site_local(queue.name)) {
        set_gap(result, Gap::name, "names that begin with \"rmqha.\" stay at their site");
    } else {
        result.note = limits_of_copies(model, queue, result.behavior);
        result.uses_extra_bcc = patterns.extra_bcc && patterns.extra_bcc->matches(queue.name);
        if (!result.uses_extra_bcc) {
            add_bindings(model, result);
        }
        // The plugin passes over extra_bcc, and what waits in it has no copy yet.
        if (auto const delayed = delayed_exchanges_before(model, std::set{queue.name}); !delayed.empty()) {
            set_gap(result, Gap::exchange_type,
                    fmt::format(R"(messages that wait in the x-delayed-message exchange "{}" are not copied)",
                                *delayed.begin()));
            result.remedy = {};
        }
    }
    return result;
}

} // namespace

std::string_view to_string(Gap gap)
{
    constexpr std::array k_words{"",           "default-exchange", "exchange-type", "stream",
                                 "queue-type", "transient",        "name",          "excluded"};
    return k_words.at(static_cast<std::size_t>(gap));
}

std::string_view verdict_on(bool has_link, Gap gap, Proof proof)
{
    if (!has_link || proof == Proof::none_copied) {
        return "no";
    }
    return gap != Gap::none || proof == Proof::some_copied ? "partly" : proof == Proof::all_copied ? "yes" : "unproved";
}

bool strands_messages(QueueCoverage const& queue, std::optional<std::uint64_t> length)
{
    return !queue.movable && (length != 0U || queue.gap == Gap::stream);
}

bool has_inlet(topology::Model const& model, std::string const& queue)
{
    return model.route({.exchange = inlet_exchange(queue)}).queues.contains(queue);
}

bool outlives_clients(topology::Queue const& queue)
{
    return queue.durable && !belongs_to_client(queue) && has_known_type(queue);
}

bool is_transient(topology::Queue const& queue, topology::QueueBehavior const& behavior)
{
    return !outlives_clients(queue) || behavior.expires || owner_of(queue) != topology::Owner::nobody;
}

std::vector<QueueCoverage> coverage_of(topology::Model const& model, Record const& record)
{
    Patterns const patterns{
        policy::Pattern(record.queue_pattern),
        record.extra_bcc_pattern.empty() ? std::nullopt : std::optional(policy::Pattern(record.extra_bcc_pattern))};
    std::vector<QueueCoverage> queues;
    topology::DeadLetterSources const dead_letters(model);
    for (auto const& queue : model.topology().queues) {
        if (management::is_site_object(queue.name) || queue.name.starts_with("federation: ") ||
            queue.name.ends_with(k_set_aside_suffix)) {
            continue;
        }
        auto& covered = queues.emplace_back(coverage_of_queue(model, queue, patterns));
        auto sources = dead_letters.by_name(queue.name);
        std::erase_if(sources, [](std::string const& one) {
            return management::is_site_object(one) || one.ends_with(k_set_aside_suffix);
        });
        if (!sources.empty() && covered.gap == Gap::none && !covered.uses_extra_bcc) {
            set_gap(covered, Gap::default_exchange,
                    fmt::format("dead letters from \"{}\" come through the default exchange, and are not copied",
                                *sources.begin()));
        }
    }
    std::ranges::sort(queues, {}, &QueueCoverage::name);
    return queues;
}

} // namespace rmqha::site
