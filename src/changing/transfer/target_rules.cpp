#include "transfer/target_rules.hpp"

#include "amqp/property_list.hpp"
#include "base/units.hpp"
#include "release/features.hpp"
#include "topology/dead_letters.hpp"
#include "transfer/address.hpp"
#include "transfer/browsing.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::transfer {

namespace {

using topology::Difference;
using topology::Impact;
using topology::QueueBehavior;

/// An unknown source counts as one without limits.
QueueBehavior const& behavior_of(QueueFacts const& facts)
{
    static QueueBehavior const k_plain;
    return facts.behavior ? *facts.behavior : k_plain;
}

bool is_lower(std::optional<std::int64_t> limit, std::optional<std::int64_t> before)
{
    return limit && (!before || *limit < *before);
}

/// Whether messages would expire as soon in the source, and fare no better there.
bool expires_alike(Comparison const& queues)
{
    auto const& source = behavior_of(queues.source);
    auto const& target = behavior_of(queues.target);
    bool const same_route = queues.same_vhost && source.dead_letter_exchange == target.dead_letter_exchange &&
                            source.dead_letter_routing_key == target.dead_letter_routing_key;
    return !is_lower(target.message_ttl, source.message_ttl) && (!source.dead_letter_exchange || same_route);
}

std::optional<Difference> ttl_difference(Comparison const& queues)
{
    auto const& target = behavior_of(queues.target);
    if (!target.message_ttl || expires_alike(queues)) {
        return std::nullopt;
    }
    auto const said = [&](Impact impact, std::string_view fate) {
        return Difference{.impact = impact,
                          .key = "message-ttl",
                          .text = fmt::format("messages expire there after {}, and {}",
                                              base::format_duration(base::milliseconds(*target.message_ttl)), fate)};
    };
    if (!target.dead_letter_exchange) {
        return said(Impact::loss, "are dropped");
    }
    if (queues.model == nullptr) {
        return said(Impact::unknown, "it is not known where their dead-letter exchange routes them");
    }
    bool const by_queue_name = target.dead_letter_exchange->empty() && !target.dead_letter_routing_key;
    if (!by_queue_name && !may_keep_dead_letters(*queues.model, target)) {
        return said(Impact::loss, fmt::format("the dead-letter exchange \"{}\" routes them to no queue",
                                              *target.dead_letter_exchange));
    }
    return is_lower(target.message_ttl, behavior_of(queues.source).message_ttl)
               ? std::optional(said(Impact::change, "are dead-lettered"))
               : std::nullopt;
}

/// Under another name, a queue without a TTL is where delayed messages are parked.
std::optional<Difference> delay_difference(Comparison const& queues)
{
    if (queues.source.queue.name != queues.target.queue.name || !is_delay_queue(behavior_of(queues.source)) ||
        behavior_of(queues.target).message_ttl || queues.target.consumers > 0) {
        return std::nullopt;
    }
    return Difference{
        .impact = Impact::loss,
        .key = "delay-queue",
        .text = "the messages come from a delay queue, but this queue has no message TTL: they would never leave it",
        .remedy = "Give it the message TTL and dead-letter exchange of the source."};
}

std::optional<Difference> length_difference(QueueFacts const& facts, std::optional<std::uint64_t> messages)
{
    auto const& target = behavior_of(facts);
    if (!target.max_length) {
        return std::nullopt;
    }
    auto const limit = static_cast<std::uint64_t>(*target.max_length);
    auto const room = limit - std::min(limit, facts.ready);
    if (messages && *messages <= room) {
        return std::nullopt;
    }
    auto const text = fmt::format("it has room for {} (max-length {})", base::counted(room, "more message"),
                                  base::format_count(limit));
    if (target.overflow != topology::Overflow::drop_head) {
        return Difference{.impact = Impact::note, .key = "max-length", .text = text + ", and refuses the rest"};
    }
    return Difference{.impact = Impact::loss,
                      .key = "max-length",
                      .text = fmt::format("{}, and then {} its oldest messages", text,
                                          target.dead_letter_exchange ? "dead-letters" : "drops"),
                      .remedy = room == 0 ? "Raise the limit."
                                          : fmt::format("Raise the limit, or stop in time with --count {}.", room)};
}

/// The model's own words serve for these. A queue's consumers use up its delivery limit, not a move.
void add_setting_differences(Comparison const& queues, std::vector<Difference>& found)
{
    auto const& source = behavior_of(queues.source);
    auto const& target = behavior_of(queues.target);
    for (auto& one : topology::differences(queues.target.object(), source, target)) {
        bool const retention = one.key == "max-age" || (one.key == "max-length-bytes" && queues.target.is_stream());
        if (one.key == "max-priority" ? queues.source.queue.type == "classic"
                                      : (one.key == "expires" || retention) && one.impact == Impact::loss) {
            found.push_back(std::move(one));
        }
    }
    auto unknown = target.unknown;
    std::erase_if(unknown, [&](auto const& one) { return std::ranges::count(source.unknown, one) > 0; });
    std::ranges::move(topology::unknowns_of(queues.target.object(), unknown), std::back_inserter(found));
}

void add_kind_differences(Comparison const& queues, std::vector<Difference>& found)
{
    auto const& source = queues.source.queue;
    auto const& target = queues.target.queue;
    if (target.auto_delete && !source.auto_delete) {
        found.push_back(
            {.key = "auto-delete", .text = "it is deleted with its messages when its last consumer leaves"});
    }
    if (!target.durable && source.durable) {
        found.push_back({.key = "durable", .text = "it is not durable, so its messages do not survive a restart"});
    }
    if (queues.target.is_stream() && !queues.source.is_stream()) {
        found.push_back({.key = "stream",
                         .text = "a stream stores messages in another format, which can change the types of headers "
                                 "and omit nested ones"});
    }
}

/// Before RabbitMQ 4.0 the x-death header of a published message counts for the detection of cycles: the message is
/// dropped on its way to a queue in which it has died, unless it was rejected since.
std::optional<std::string> cycle_queue(Comparison const& queues, std::string const& key, std::string_view encoded)
{
    std::set<std::string> died_in;
    for (auto const& death : deaths_of(amqp::decoded(encoded).headers)) {
        if (death.reason == "rejected") {
            break;
        }
        died_in.insert(death.queue);
    }
    return first_reached(*queues.model, behavior_of(queues.target), key, died_in);
}

} // namespace

std::optional<Difference> expiry_difference(QueueFacts const& facts)
{
    auto const& target = behavior_of(facts);
    bool const is_renewed = facts.queue.type == "classic";
    if (!target.expires || facts.consumers > 0 || (is_renewed && !expires_too_soon(target))) {
        return std::nullopt;
    }
    return Difference{.impact = Impact::loss,
                      .key = "expires",
                      .text =
                          fmt::format("it has no consumers, and is deleted with its messages {} after its last use, {}",
                                      base::format_duration(base::milliseconds(*target.expires)),
                                      is_renewed ? "before they have expired" : "which rmqha cannot renew"),
                      .remedy = is_renewed ? "" : "Start its consumers first."};
}

std::vector<Difference> target_differences(Comparison const& queues, std::optional<std::uint64_t> messages)
{
    std::vector<Difference> found;
    if (queues.target.behavior) {
        for (auto const& one : {length_difference(queues.target, messages), ttl_difference(queues),
                                expiry_difference(queues.target), delay_difference(queues)}) {
            if (one) {
                found.push_back(*one);
            }
        }
        add_setting_differences(queues, found);
        add_kind_differences(queues, found);
    } else {
        found.push_back({.impact = Impact::unknown,
                         .key = k_unknown_target,
                         .text = "its length limits and message TTL are not known: " + queues.target.why_unknown,
                         .remedy = "While it has no consumers, rmqha stops if it does not grow as it should."});
    }
    for (auto& one : found) {
        one.object = queues.target.object();
        one.vhost = queues.target.vhost;
    }
    return found;
}

std::vector<Difference> obstacles_among(std::vector<Difference> differences, std::set<std::string> const& accepted)
{
    std::erase_if(differences, [](Difference const& one) { return one.key == k_unknown_target; });
    std::erase_if(differences, [](Difference const& one) {
        return one.impact < (one.key == Browsing::k_delay_key ? Impact::change : Impact::unknown);
    });
    return topology::unaccepted(std::move(differences), Impact::change, accepted);
}

std::optional<Hazard> expiry_hazard(Comparison const& queues, std::string const& routing_key,
                                    std::string_view encoded_properties)
{
    auto const& target = behavior_of(queues.target);
    if (!queues.target.behavior || queues.target.is_stream() || expires_alike(queues) ||
        !(target.message_ttl || amqp::PropertyList(encoded_properties).expiration())) {
        return std::nullopt;
    }
    if (!target.dead_letter_exchange) {
        return Hazard{"message-ttl", "it expires, and the target would drop it instead of dead-lettering it"};
    }
    if (queues.model == nullptr) {
        return std::nullopt;
    }
    if (dead_letter_queues(*queues.model, target, routing_key).empty()) {
        return Hazard{"message-ttl",
                      fmt::format(R"(it would expire in the target, and exchange "{}" routes its key "{}" to no queue)",
                                  *target.dead_letter_exchange, target.dead_letter_routing_key.value_or(routing_key))};
    }
    if (auto const queue = release::has(queues.target.version, release::Feature::ignores_published_x_death)
                               ? std::nullopt
                               : cycle_queue(queues, routing_key, encoded_properties)) {
        return Hazard{"dead-letter-cycle", fmt::format("it would expire in the target, and be dropped on its way to "
                                                       "queue \"{}\", which its x-death header already names",
                                                       *queue)};
    }
    return std::nullopt;
}

base::Advice size_remedy(std::string const& failure)
{
    return !failure.contains("is larger than")
               ? ""
               : "Raise max_message_size in rabbitmq.conf of the target's nodes and restart them, then run the same "
                 "command again.";
}

std::optional<Hazard> key_hazard(topology::Model const* model, std::string const& queue, QueueBehavior const& behavior,
                                 std::string const& routing_key)
{
    if (model != nullptr && std::ranges::includes(dead_letter_queues(*model, behavior, queue),
                                                  dead_letter_queues(*model, behavior, routing_key))) {
        return std::nullopt;
    }
    return Hazard{
        "routing-key",
        fmt::format("the routing key \"{}\" would change, and the target uses it to route dead letters", routing_key)};
}

} // namespace rmqha::transfer
