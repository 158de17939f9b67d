#include "setup/translate.hpp"

#include "base/json.hpp"
#include "policy/effective.hpp"
#include "policy/rules.hpp"
#include "release/features.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::setup {
namespace {

using nlohmann::json;

/// The old names of where leaders go, in the new words.
std::string leader_locator(std::string const& master_locator)
{
    return master_locator == "\"client-local\"" ? master_locator : "\"balanced\"";
}

void translate_policy(policy::Policy& one, policy::Rules const& rules, std::vector<std::string>& notes)
{
    auto const title = fmt::format(R"(policy "{}" in vhost "{}")", one.name, one.vhost);
    auto const locator = one.definition.find("queue-master-locator");
    if (locator != one.definition.end() && rules.unknown.contains("queue-master-locator")) {
        one.definition.emplace("queue-leader-locator", leader_locator(locator->second));
        one.definition.erase(locator);
        notes.push_back(title + ": queue-leader-locator in place of queue-master-locator");
    }
    std::vector<std::string> dropped;
    std::erase_if(one.definition, [&](auto const& entry) {
        bool const unknown = rules.unknown.contains(entry.first);
        if (unknown) {
            dropped.push_back(entry.first);
        }
        return unknown;
    });
    if (!dropped.empty()) {
        notes.push_back(fmt::format("{}: without {}{}", title, fmt::join(dropped, ", "),
                                    one.definition.empty() ? "; left out, as nothing remains" : ""));
    }
}

/// Takes an argument away; whether it was there.
bool take(json& arguments, char const* name)
{
    return arguments.erase(name) > 0;
}

void move_locator(json& arguments)
{
    if (auto const old = arguments.find("x-queue-master-locator"); old != arguments.end()) {
        auto const locator = base::required_json<json>(leader_locator(base::json_text(*old)));
        arguments.erase(old);
        arguments.emplace("x-queue-leader-locator", locator);
    }
}

/// Arguments that RabbitMQ 4.3 refuses for classic queues (measured on 4.3.6).
void translate_classic(Object& queue, std::vector<std::string>& notes)
{
    auto arguments = base::required_json<json>(queue.fields["arguments"]);
    auto const before = arguments;
    move_locator(arguments);
    if (arguments.value("x-queue-version", json()) == 1) {
        take(arguments, "x-queue-version");
    }
    take(arguments, "x-consumer-timeout");
    if (arguments != before) {
        queue.fields["arguments"] = canonical(arguments);
        notes.push_back(fmt::format("{}: arguments {} in place of {}", title_of(queue.id), base::json_text(arguments),
                                    base::json_text(before)));
    }
}

/// Why a queue cannot be a quorum queue; empty when it can.
std::string obstacle_to_quorum(Object const& queue, json const& arguments)
{
    return queue.fields.at("durable") != "true"        ? "it is not durable"
           : queue.fields.at("auto_delete") != "false" ? "it is deleted with its last consumer"
           : arguments.value("x-overflow", json()) == "reject-publish-dlx"
               ? "quorum queues do not support x-overflow reject-publish-dlx"
               : "";
}

void make_quorum(Object& queue, std::vector<std::string>& notes)
{
    auto arguments = base::required_json<json>(queue.fields["arguments"]);
    auto const obstacle = obstacle_to_quorum(queue, arguments);
    if (!obstacle.empty()) {
        notes.push_back(fmt::format("{}: was mirrored, and stays a classic queue with one replica: {}",
                                    title_of(queue.id), obstacle));
        return;
    }
    move_locator(arguments);
    std::vector<std::string> dropped;
    for (auto const* const name : {"x-max-priority", "x-queue-mode", "x-queue-version"}) {
        if (take(arguments, name)) {
            dropped.emplace_back(name);
        }
    }
    queue.fields["type"] = "\"quorum\"";
    queue.fields["arguments"] = canonical(arguments);
    notes.push_back(fmt::format("{}: was mirrored, and becomes a quorum queue{}", title_of(queue.id),
                                dropped.empty() ? "" : fmt::format(" without {}", fmt::join(dropped, ", "))));
}

bool is_classic(Object const& object)
{
    auto const type = object.fields.find("type");
    return object.id.kind == Kind::queue && (type == object.fields.end() || type->second == "\"classic\"");
}

/// Classic queues that a policy mirrored.
void translate_mirrored(Desired& state, TranslateOptions const& options, std::vector<std::string>& notes)
{
    policy::Evaluator const evaluator(state.policies.policies, policy::rules_of(options.from));
    bool converted = false;
    for (auto& object : state.objects) {
        if (!is_classic(object)) {
            continue;
        }
        policy::PolicyQueue const queue{.vhost = object.id.vhost, .name = object.id.names.front(), .type = "classic"};
        if (!evaluator.effective(queue).definition.contains("ha-mode")) {
            continue;
        }
        if (options.quorum) {
            make_quorum(object, notes);
            converted = converted || !is_classic(object);
        } else {
            notes.push_back(title_of(object.id) + ": was mirrored, and becomes a classic queue with one replica" +
                            (options.offers_quorum ? "; see --quorum" : ""));
        }
    }
    if (converted) {
        notes.emplace_back("clients that declare these quorum queues as classic ones are refused, unless rabbitmq.conf "
                           "has quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true");
    }
}

} // namespace

bool is_older(std::string const& version, std::string const& than)
{
    auto const other = release::parse_version(than);
    return other && release::version_or_newest(version).series < other->series;
}

std::vector<std::string> translate(Desired& state, TranslateOptions const& options)
{
    std::vector<std::string> notes;
    auto const rules = policy::rules_of(options.to);
    if (rules.unknown.contains("ha-mode")) {
        translate_mirrored(state, options, notes);
    }
    for (auto& one : state.policies.policies) {
        translate_policy(one, rules, notes);
    }
    std::erase_if(state.policies.policies, [](policy::Policy const& one) { return one.definition.empty(); });
    for (auto& object : state.objects) {
        // Else it would get the default of the new nodes, and clients that name no type could not declare their queues.
        if (object.id.kind == Kind::vhost && release::has(options.to, release::Feature::node_default_queue_type)) {
            object.fields.emplace("default_queue_type", "\"classic\"");
        }
    }
    if (release::has(options.to, release::Feature::strict_classic_arguments)) {
        for (auto& object : state.objects) {
            if (is_classic(object)) {
                translate_classic(object, notes);
            }
        }
    }
    return notes;
}

} // namespace rmqha::setup
