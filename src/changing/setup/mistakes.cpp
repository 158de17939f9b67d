#include "setup/mistakes.hpp"

#include "base/json.hpp"
#include "setup/arguments.hpp"
#include "setup/topologies.hpp"
#include "topology/pitfalls.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::setup {
namespace {

/// Null if the object has no such field.
nlohmann::json field_json(Object const& object, char const* name)
{
    return object.fields.contains(name) ? base::required_json<nlohmann::json>(field_of(object, name))
                                        : nlohmann::json();
}

void check_spelling(Change const& change, std::vector<std::string> const& known)
{
    auto const& id = change.after.id;
    if (id.kind == Kind::user) {
        auto const before = field_json(change.before, "tags");
        for (auto const& tag : field_json(change.after, "tags")) {
            if (std::count(before.begin(), before.end(), tag) == 0) {
                refuse_misspelt(title_of(id) + ": tag", tag.get<std::string>(),
                                {"administrator", "monitoring", "policymaker", "management", "impersonator"});
            }
        }
    }
    auto const before = field_json(change.before, "arguments");
    auto const after = field_json(change.after, "arguments");
    for (auto const& [name, value] : after.items()) {
        if (!before.contains(name)) {
            refuse_misspelt(title_of(id) + ": argument", name, known);
        }
    }
}

/// The exchange that it sends dead letters or unroutable messages to, if that will not exist.
std::optional<std::string> missing_target(Object const& object, Desired const& actual, Desired const& desired)
{
    auto const arguments = field_json(object, "arguments");
    auto const found = arguments.find(object.id.kind == Kind::queue ? "x-dead-letter-exchange" : "alternate-exchange");
    auto const name = found != arguments.end() && found->is_string() ? found->get<std::string>() : "";
    Identity const target{Kind::exchange, object.id.vhost, {name}};
    bool const exists = name.empty() || name.starts_with("amq.") || find_anywhere(actual, target) != nullptr ||
                        find_object(desired.objects, target) != nullptr;
    return exists ? std::nullopt : std::optional(name);
}

/// Its own type, or else the default of its vhost.
std::string planned_type(Object const& queue, Desired const& desired, Desired const& actual)
{
    auto type = text_of(queue, "type");
    for (auto const* const state : {&desired, &actual}) {
        if (auto const* const vhost = find_object(state->objects, {.kind = Kind::vhost, .vhost = queue.id.vhost});
            type.empty() && vhost != nullptr) {
            type = text_of(*vhost, "default_queue_type");
        }
    }
    return type;
}

} // namespace

void check_for_mistakes(SetupComparison& compared, ClusterState const& actual, MistakeOptions const& options)
{
    auto known = known_arguments();
    known.emplace_back("alternate-exchange");
    policy::Evaluator const policies(policy::applied(actual.setup.policies.policies, compared.policies.changes),
                                     policy::rules_of(actual.version));
    auto found = topology::policy_pitfalls(compared.policies.changes);
    for (auto const& change : compared.plan.changes) {
        auto const& object = change.after;
        auto const& id = object.id;
        if (change.action == Action::remove || find_object(compared.resumed, id) != nullptr) {
            continue;
        }
        if (!options.allow_unknown) {
            check_spelling(change, known);
        }
        if (auto const target = missing_target(object, actual.setup, compared.desired)) {
            found.push_back(topology::missing_exchange(name_of(id), *target, id.vhost));
        }
        if (id.kind == Kind::queue) {
            found.append_range(
                topology::argument_pitfalls({.vhost = id.vhost,
                                             .name = id.names.front(),
                                             .type = planned_type(object, compared.desired, actual.setup),
                                             .arguments = queue_of(object).arguments},
                                            policies));
        }
    }
    add_objections(compared, found);
}

} // namespace rmqha::setup
