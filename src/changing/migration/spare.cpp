#include "migration/spare.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/pattern.hpp"
#include "management/own_queues.hpp"
#include "migration/arguments.hpp"
#include "migration/policies.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::migration {

namespace {

using management::k_spare_suffix;

constexpr auto k_successor = "x-rmqha-arguments";
constexpr auto k_classic = "x-rmqha-classic";

topology::Arguments noted_arguments(topology::Queue const& spare, char const* key)
{
    auto const found = spare.arguments.find(key);
    auto const json =
        base::parsed_json<nlohmann::json>(found == spare.arguments.end() ? "" : topology::string_in(found->second));
    if (!json.is_object()) {
        throw base::Error(base::ExitCode::data,
                          fmt::format("queue \"{}\" was not declared by this command", spare.name),
                          base::advice("Move its messages with `{}`, delete it, and run the command again.",
                                       base::command("rmqha queue move")));
    }
    topology::Arguments arguments;
    for (auto const& [name, value] : json.items()) {
        arguments[name] = base::json_text(value);
    }
    return arguments;
}

topology::Arguments spare_arguments(topology::QueueBehavior const& old, policy::Rules const& rules)
{
    topology::Arguments arguments{{"x-queue-type", R"("quorum")"}};
    if (old.dead_letter_exchange) {
        arguments["x-dead-letter-exchange"] = topology::json_of(*old.dead_letter_exchange);
    }
    if (old.dead_letter_routing_key) {
        arguments["x-dead-letter-routing-key"] = topology::json_of(*old.dead_letter_routing_key);
    }
    if (old.overflow != topology::Overflow::drop_head && !rules.refuses("quorum", "overflow")) {
        arguments["x-overflow"] = R"("reject-publish")";
    }
    if (rules.unlimited_deliveries) {
        arguments["x-delivery-limit"] = "-1";
    }
    return arguments;
}

bool keeps_everything(topology::QueueBehavior const& spare, topology::QueueBehavior const& old)
{
    return !spare.message_ttl && !spare.expires && !spare.has_length_limit() && !spare.delivery_limit &&
           !spare.federation && spare.dead_letter_exchange == old.dead_letter_exchange &&
           spare.dead_letter_routing_key == old.dead_letter_routing_key && spare.unknown.empty();
}

std::vector<topology::Difference> problems_of(topology::Queue const& queue, topology::QueueBehavior const& old,
                                              topology::QueueBehavior const& spare)
{
    auto const lower = [](auto const& before, auto const& after) { return after && (!before || *after < *before); };
    bool const drops = spare.overflow == topology::Overflow::drop_head && old.overflow != spare.overflow;
    std::vector<std::string_view> keys;
    for (auto const& [key, applies] : std::initializer_list<std::pair<std::string_view, bool>>{
             {"expires", spare.expires.has_value()}, // no client keeps the spare queue from expiring
             {"message-ttl", lower(old.message_ttl, spare.message_ttl)},
             {"max-length", lower(old.max_length, spare.max_length) || (spare.max_length && drops)},
             {"max-length-bytes",
              lower(old.max_length_bytes, spare.max_length_bytes) || (spare.max_length_bytes && drops)},
             {"federation", spare.federation.has_value()}}) {
        if (applies) {
            keys.push_back(key);
        }
    }
    if (keys.empty()) {
        return {};
    }
    return {
        {.impact = topology::Impact::loss,
         .object = {topology::Kind::queue, queue.name},
         .key = "spare-queue",
         .text = fmt::format("a policy with {} would apply to the spare queue, and could drop messages there",
                             fmt::join(keys, " and ")),
         .remedy = fmt::format("Exclude names that end in {} from that policy, or use --to-vhost.", k_spare_suffix)}};
}

} // namespace

std::string spare_name(std::string const& queue)
{
    return queue + std::string(k_spare_suffix);
}

std::optional<std::string> original_of(topology::Queue const& queue)
{
    if (!queue.name.ends_with(k_spare_suffix) || queue.type != "quorum") {
        return std::nullopt;
    }
    return queue.name.substr(0, queue.name.size() - k_spare_suffix.size());
}

std::string shield_name(std::string const& queue)
{
    return std::string(management::k_shield_prefix) + queue;
}

Spare spare_for(topology::Model const& model, topology::Queue const& queue, SpareOptions const& options)
{
    auto const& vhost = model.topology();
    auto const old = model.behavior(queue);
    topology::Queue spare{
        .name = spare_name(queue.name), .type = "quorum", .arguments = spare_arguments(old, model.policies().rules())};
    auto classic = queue.arguments;
    classic["x-queue-type"] = R"("classic")"; // whatever type the vhost gives queues without it
    spare.arguments[k_successor] = topology::json_of(json_text(options.successor));
    spare.arguments[k_classic] = topology::json_of(json_text(classic));

    Spare result{.arguments = spare.arguments};
    auto behavior = model.behavior(spare);
    if (!keeps_everything(behavior, old) && options.may_set_policies &&
        !model.policies().best(spare, management::PolicyKind::policy).empty()) {
        result.shield = {.vhost = vhost.vhost,
                         .name = shield_name(queue.name),
                         .pattern = base::pattern_for({spare.name}),
                         .apply_to = "queues",
                         .priority = priority_above(vhost.policies),
                         .definition = neutral_definition()};
        auto policies = vhost.policies;
        policies.push_back(*result.shield);
        behavior = topology::Policies(vhost.version, vhost.vhost, std::move(policies)).behavior(spare);
    }
    result.problems = problems_of(queue, old, behavior);
    return result;
}

topology::Arguments successor_arguments(topology::Queue const& spare)
{
    return noted_arguments(spare, k_successor);
}

topology::Arguments classic_arguments(topology::Queue const& spare)
{
    return noted_arguments(spare, k_classic);
}

topology::Arguments former_arguments(topology::Queue const& quorum)
{
    auto arguments = quorum.arguments.contains(k_classic) ? noted_arguments(quorum, k_classic) : quorum.arguments;
    std::erase_if(arguments, [](auto const& one) {
        return one.first == "x-delivery-limit" || one.first == "x-dead-letter-strategy" ||
               one.first.starts_with("x-quorum-") || one.first.starts_with("x-delayed-retry-");
    });
    arguments["x-queue-type"] = R"("classic")";
    return arguments;
}

void note_classic_arguments(topology::Queue const& classic, topology::Arguments& quorum)
{
    if (former_arguments({.name = classic.name, .arguments = quorum}) != former_arguments(classic)) {
        quorum[k_classic] = topology::json_of(json_text(classic.arguments));
    }
}

} // namespace rmqha::migration
