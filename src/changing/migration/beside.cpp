#include "migration/beside.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "migration/arguments.hpp"
#include "topology/binding_arguments.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace rmqha::migration {

using topology::Difference;
using topology::Impact;
using topology::Kind;

namespace {

/// Whether its clients declare the queue wherever they connect, as it does not outlast them or a restart.
bool is_temporary(topology::Queue const& queue)
{
    return owner_of(queue) != topology::Owner::nobody || queue.auto_delete || !queue.durable ||
           is_expiring_delay_queue(queue);
}

/// The queues that dead letters and unroutable messages end in.
std::set<std::string> catching_queues(std::vector<Successor> const& queues, Reach const& reach,
                                      topology::Model const& model)
{
    std::set<std::pair<std::string, std::optional<std::string>>> ways;
    for (auto const& queue : queues) {
        if (auto const dead = model.dead_letters(*queue.before)) {
            ways.emplace(dead->exchange, dead->routing_key);
        }
    }
    for (auto const* const exchange : reach.exchanges) {
        if (auto const alternate = model.behavior(*exchange).alternate_exchange) {
            ways.emplace(*alternate, std::nullopt);
        }
    }
    std::set<std::string> names;
    for (auto const& [exchange, key] : ways) {
        names.merge(model.route({exchange, key}).queues);
    }
    return names;
}

/// The part of the source that has to work in the target. Temporary queues that are no part of it get a note.
topology::Topology part_of(std::vector<Successor> const& queues, Reach const& reach, Models const& models,
                           std::vector<Difference>& notes)
{
    auto const& source = models.before.topology();
    topology::Topology part{.version = source.version, .vhost = source.vhost, .policies = source.policies};
    for (auto const& queue : queues) {
        part.queues.push_back(*queue.before);
    }
    for (auto const* const exchange : reach.exchanges) {
        part.exchanges.push_back(*exchange);
    }
    for (auto const* const binding : reach.bindings) {
        part.bindings.push_back(*binding);
    }
    auto const catching = catching_queues(queues, reach, models.before);
    for (auto const* const queue : reach.left_behind) {
        topology::Object const object{Kind::queue, queue->name};
        if (!is_temporary(*queue) || (catching.contains(queue->name) && owner_of(*queue) == topology::Owner::nobody)) {
            part.queues.push_back(*queue);
            for (auto const* const binding : models.before.bindings_to(object)) {
                part.bindings.push_back(*binding);
            }
        } else if (models.after.queue(queue->name) == nullptr) {
            notes.push_back(
                {.impact = Impact::note,
                 .object = object,
                 .key = "temporary",
                 .text = "not declared in the target, and gets no messages there until its client does that"});
        }
    }
    return part;
}

void add_exchange_differences(Reach const& reach, Models const& models, std::vector<Difference>& found)
{
    for (auto const* const exchange : reach.exchanges) {
        topology::Object const object{Kind::exchange, exchange->name};
        auto const* const next = models.after.exchange(exchange->name);
        if (next == nullptr || *next == *exchange) {
            std::ranges::move(unknowns_of(object, models.before.behavior(*exchange).unknown),
                              std::back_inserter(found));
        } else {
            found.push_back({.object = object,
                             .key = "exchange",
                             .text = "the target has it with another type or other settings, so programs that declare "
                                     "it as before would be refused"});
        }
    }
    for (auto const* const binding : reach.bindings) {
        auto const* const queue = models.before.queue(binding->destination.name);
        bool const judged = binding->destination.kind == Kind::queue && queue != nullptr && queue->type == "classic";
        if (!judged && !topology::exact_arguments(*binding)) {
            found.push_back({.impact = Impact::loss,
                             .object = binding->destination,
                             .key = "binding",
                             .text = fmt::format("its binding to exchange \"{}\" is not copied, because rmqha cannot "
                                                 "reproduce its arguments exactly",
                                                 binding->source)});
        }
    }
}

std::string held_text(Facts const& facts, std::string const& queue)
{
    auto const found = facts.messages.find(queue);
    return found == facts.messages.end() || found->second == 0
               ? "any messages stay here"
               : fmt::format("it stays here with {}", base::counted(found->second, "message"));
}

/// What was chosen, or belongs to the vhost that was, and is not on the way of any classic queue.
void add_left_behind(Reach const& reach, Facts const& facts, Models const& models, std::vector<Difference>& found)
{
    std::set<topology::Queue const*> const companions(reach.companions.begin(), reach.companions.end());
    for (auto const& name : facts.others) {
        auto const* const queue = models.before.queue(name);
        if (!companions.contains(queue) && !original_of(*queue)) {
            found.push_back({.impact = Impact::note,
                             .object = {Kind::queue, name},
                             .key = k_left_behind,
                             .text = fmt::format("only classic queues are migrated; {}", held_text(facts, name)),
                             .remedy = base::advice("{} its messages with `{}`.",
                                                    models.after.queue(name) == nullptr
                                                        ? "Declare and bind it in the target, then transfer"
                                                        : "Transfer",
                                                    queue->type == "stream" ? base::command("rmqha queue copy")
                                                                            : base::command("rmqha queue move"))});
        }
    }
    for (auto const& exchange : facts.source.exchanges) {
        if (facts.is_whole_vhost && models.after.exchange(exchange.name) == nullptr && !exchange.name.empty() &&
            !exchange.name.starts_with("amq.") && !exchange.arguments.contains("x-internal-purpose")) {
            found.push_back({.impact = Impact::note,
                             .object = {Kind::exchange, exchange.name},
                             .key = "unused-exchange",
                             .text = "not declared in the target, because it leads to no queue that is migrated",
                             .remedy = base::advice("If clients need it, create it with `{}`.",
                                                    base::command("rmqha setup apply"))});
        }
    }
}

void add_notes(Reach const& reach, Facts const& facts, std::vector<Difference>& found)
{
    for (auto const* const queue : reach.companions) {
        found.push_back(
            {.impact = Impact::note,
             .object = {Kind::queue, queue->name},
             .key = "companion",
             .text = "not a classic queue: it is declared in the target as it is, and its messages stay here",
             .remedy = queue->type == "stream"
                           ? base::advice("Copy them with `{}`.", base::command("rmqha queue copy"))
                           : base::advice("Move them with `{}`.", base::command("rmqha queue move"))});
    }
    std::vector<std::string> missing;
    auto const* const links = management::value_of(facts.links);
    if (links != nullptr) {
        std::ranges::set_difference(links->names, facts.target_links, std::back_inserter(missing));
    }
    if (links == nullptr || !missing.empty()) {
        found.push_back({.impact = Impact::note,
                         .object = {Kind::vhost, facts.source.vhost},
                         .key = "links",
                         .text = links == nullptr
                                     ? "shovels and federation upstreams are not copied, and this user cannot list them"
                                     : fmt::format("not copied to the target: {}", fmt::join(missing, ", ")),
                         .remedy = base::advice("Create those that the target needs with `{}`.",
                                                base::command("rmqha setup apply"))});
    }
}

} // namespace

Declarations declarations_of(topology::Topology const& target, std::vector<Successor> const& queues, Reach const& reach)
{
    topology::Model const model(target);
    Declarations missing;
    for (auto const* const exchange : reach.exchanges) {
        if (model.exchange(exchange->name) == nullptr && !exchange->name.starts_with("amq.")) {
            missing.exchanges.push_back(*exchange);
        }
    }
    for (auto const& queue : queues) {
        if (model.queue(queue.after.name) == nullptr) {
            missing.queues.push_back(queue.after);
        }
    }
    auto const identity = [](topology::Binding const& one) {
        return std::tie(one.source, one.destination, one.routing_key, one.arguments, one.properties_key);
    };
    std::set<decltype(identity(target.bindings.front()))> present;
    for (auto const& binding : target.bindings) {
        present.insert(identity(binding));
    }
    for (auto const* const binding : reach.bindings) {
        if (!present.contains(identity(*binding)) && topology::exact_arguments(*binding)) {
            missing.bindings.push_back(*binding);
        }
    }
    std::ranges::sort(missing.bindings, {}, identity);
    return missing;
}

topology::Topology with(topology::Topology target, Declarations const& declarations)
{
    std::ranges::copy(declarations.policies, std::back_inserter(target.policies));
    std::ranges::copy(declarations.exchanges, std::back_inserter(target.exchanges));
    std::ranges::copy(declarations.queues, std::back_inserter(target.queues));
    std::ranges::copy(declarations.bindings, std::back_inserter(target.bindings));
    return target;
}

std::vector<Difference> differences_beside(std::vector<Successor> const& queues, Reach const& reach, Facts const& facts,
                                           Models const& models)
{
    std::vector<Difference> found;
    topology::Model const part(part_of(queues, reach, models, found));
    std::set<topology::Object> ours;
    for (auto const& queue : queues) {
        ours.insert({Kind::queue, queue.after.name});
    }
    for (auto const* const exchange : reach.exchanges) {
        ours.insert({Kind::exchange, exchange->name});
    }
    for (auto& one : topology::differences(part, models.after)) {
        if (one.key == "route" || one.key == "dead-letters" || one.key == "alternate-exchange") {
            one.remedy = "Migrate these queues in the same run, or declare and bind them in the target first.";
        } else if (one.key == "delivery-limit") {
            one.remedy = "Set a delivery limit and a dead-letter exchange for it by policy first.";
        }
        if (ours.contains(one.object)) {
            found.push_back(std::move(one));
        }
    }
    add_exchange_differences(reach, models, found);
    add_notes(reach, facts, found);
    add_left_behind(reach, facts, models, found);
    return found;
}

std::optional<Reason> target_objection(topology::Queue const& existing, topology::Arguments const& added)
{
    Reason reason{.verdict = Verdict::meaning, .key = "target", .acceptable = false};
    if (existing.type != "quorum") {
        reason.text = fmt::format("the target has a {} queue of this name", existing.type);
        reason.remedy = "Delete that queue first, or choose another vhost.";
    } else if (!std::ranges::includes(existing.arguments, added)) {
        reason.text =
            fmt::format("the target has a quorum queue of this name without the arguments {}", json_text(added));
        reason.remedy =
            "Arguments cannot be changed. Use the same options as with --prepare, or delete that queue first.";
    } else {
        return std::nullopt;
    }
    return reason;
}

std::vector<std::string> steps_beside(std::string const& queue)
{
    return {fmt::format("declare the quorum queue \"{}\" there, with the policies that it needs", queue),
            "declare the exchanges that route to it or from it, with their bindings",
            "move all messages; the classic queue stays, with its bindings"};
}

} // namespace rmqha::migration
