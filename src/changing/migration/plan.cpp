#include "migration/plan.hpp"

#include "base/advice.hpp"
#include "migration/arguments.hpp"
#include "migration/beside.hpp"
#include "migration/gap.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

namespace rmqha::migration {

namespace {

using topology::Difference;
using topology::Kind;

/// Named, but no obstacle: nobody could avoid it, and each message still reaches one of the queues.
constexpr auto k_consistent_hash = "x-consistent-hash";

/// The policy keys that every quorum queue gets. Unlike an argument, they need not be repeated by the programs that
/// declare the queue.
management::PolicyDefinition added_keys(Facts const& facts)
{
    auto const rules = policy::rules_of(facts.target.version);
    if (facts.delivery_limit != k_unlimited || !rules.applies_to_types || !facts.may_set_policies) {
        return {};
    }
    return {
        {"delivery-limit", std::to_string(rules.unlimited_deliveries ? k_unlimited : topology::k_endless_deliveries)}};
}

/// The arguments that every quorum queue is declared with.
topology::Arguments added_arguments(Facts const& facts)
{
    // RabbitMQ 3 has no limit by default, and with -1 drops a message when it is first requeued.
    if (facts.delivery_limit && added_keys(facts).empty() &&
        (facts.delivery_limit != k_unlimited || policy::rules_of(facts.target.version).unlimited_deliveries)) {
        return {{"x-delivery-limit", std::to_string(*facts.delivery_limit)}};
    }
    return {};
}

class Planner {
public:
    Planner(Facts const& facts, PlanOptions const& options)
        : m_facts(facts), m_options(options), m_source(facts.source), m_added(added_arguments(facts))
    {
    }

    Plan plan()
    {
        m_plan.vhost = m_facts.source.vhost;
        sort_out_queues();
        m_facts.mode == Mode::elsewhere ? plan_elsewhere() : plan_here();
        consider_amqp10();
        consider_delay_queues();
        name_spare_queues();
        conclude();
        put_in_order();
        estimate();
        return std::move(m_plan);
    }

private:
    std::vector<Reason>& reasons(std::string const& queue) { return m_plan.queues[m_places.at(queue)].reasons; }

    Models models() const { return {m_source, *m_after}; }

    void sort_out_queues()
    {
        for (auto const& name : m_facts.queues) {
            auto const& queue = *m_source.queue(name);
            auto& one = m_plan.queues.emplace_back(QueueVerdict{.name = name, .messages = {}});
            if (auto const found = m_facts.messages.find(name); found != m_facts.messages.end()) {
                one.messages = found->second;
            }
            one.expires = m_source.behavior(queue).expires.has_value();
            if (queue.type != "classic") {
                one.verdict = Verdict::done;
                continue;
            }
            one.reasons = reasons_to_stay(queue, m_facts, m_options.accepted);
            if (!one.reasons.empty()) {
                consider_staying(one);
                continue;
            }
            if (!one.messages) {
                one.reasons.push_back({.verdict = Verdict::unknown,
                                       .key = k_queue_down,
                                       .text = "the queue does not answer, and is skipped",
                                       .remedy = "Start its node, then run the same command again.",
                                       .acceptable = false});
            }
            m_places[name] = m_plan.queues.size() - 1;
            auto arguments = quorum_arguments(queue.arguments, m_added);
            if (m_facts.mode == Mode::in_place) {
                note_classic_arguments(queue, arguments);
            }
            m_successors.push_back({&queue, {.name = name, .type = "quorum", .arguments = std::move(arguments)}});
        }
    }

    void consider_staying(QueueVerdict& queue)
    {
        auto& reason = queue.reasons.front();
        auto const* const application = topology::application_of(m_source, queue.name);
        if (application != nullptr) {
            reason.remedy = base::advice("It seems to belong to {}. {}{}{}", application->name, application->for_quorum,
                                         reason.remedy.empty() ? "" : " ", reason.remedy);
        }
        queue.follows = m_facts.mode == Mode::elsewhere && reason.key == k_transient &&
                        std::ranges::count(m_facts.target.queues, queue.name, &topology::Queue::name) > 0;
    }

    /// Delay queues that expire stay behind, and their clients declare them anew, mostly without a type.
    void consider_delay_queues()
    {
        if (m_facts.mode != Mode::elsewhere || m_facts.default_queue_type != "quorum") {
            return;
        }
        std::map<std::string, std::string> fed; // with one of its delay queues
        for (auto const& queue : m_facts.source.queues) {
            if (queue.type == "classic" && is_expiring_delay_queue(queue)) {
                std::ranges::for_each(dead_letter_queues(m_source, queue),
                                      [&](auto const& name) { fed.emplace(name, queue.name); });
            }
        }
        for (auto const& [name, delay] : fed) {
            if (m_places.contains(name)) {
                reasons(name).push_back(
                    {.verdict = Verdict::configuration,
                     .key = "x-expires",
                     .text = fmt::format(R"(in the target, clients would declare its delay queue "{}" as a quorum )"
                                         "queue, which expires with the jobs in it",
                                         delay),
                     .remedy = base::advice(
                         "Make classic the default queue type of that vhost: {}.",
                         base::command("rabbitmqctl update_vhost_metadata VHOST --default-queue-type classic"))});
            }
        }
    }

    void note_lifted_limits(std::vector<PolicySplit> const& splits)
    {
        for (auto const& split : splits) {
            if (!added_keys(m_facts).empty() && !split.queues.empty() &&
                split.after.definition.contains("delivery-limit")) {
                add({{.impact = topology::Impact::note,
                      .object = {Kind::vhost, m_facts.source.vhost},
                      .key = "delivery-limit",
                      .text = fmt::format("the migration adds the policy \"{}\", which lifts the delivery limit",
                                          split.after.name),
                      .remedy = "It outranks other policies, so add to it any keys that these queues need later."}});
            }
        }
    }

    void add(std::vector<Difference> differences)
    {
        for (auto& one : differences) {
            if (one.object.kind != Kind::queue || !m_places.contains(one.object.name)) {
                one.vhost = m_facts.source.vhost;
                if (one.key == k_consistent_hash) {
                    one.impact = topology::Impact::change;
                }
                m_plan.differences.push_back(std::move(one));
            } else if (auto reason = reason_of(one, m_facts, models())) {
                reasons(one.object.name).push_back(std::move(*reason));
            }
        }
    }

    void judge()
    {
        for (auto const& queue : m_successors) {
            if (m_places.contains(queue.after.name)) {
                std::ranges::move(reasons_of(queue, m_facts, models()), std::back_inserter(reasons(queue.after.name)));
            }
        }
    }

    void plan_elsewhere()
    {
        std::vector<std::string> names;
        for (auto const& [name, place] : m_places) {
            names.push_back(name);
        }
        auto const reach = reach_of(m_source, names);
        for (auto const* const queue : reach.companions) {
            m_successors.push_back({queue, *queue});
        }
        topology::Model const target(m_facts.target);
        for (auto& queue : m_successors) {
            auto const* const existing = target.queue(queue.after.name);
            if (existing == nullptr) {
                continue;
            }
            auto objection = m_places.contains(existing->name) ? target_objection(*existing, m_added) : std::nullopt;
            if (objection) {
                reasons(existing->name).push_back(std::move(*objection));
            }
            queue.after = *existing;
        }
        auto needed = needed_policies(m_source, m_facts.target, m_successors, reach.exchanges, added_keys(m_facts));
        m_plan.declarations = declarations_of(m_facts.target, m_successors, reach);
        m_plan.declarations.policies = needed.all();
        m_plan.policies = std::move(needed.splits);
        m_after.emplace(with(m_facts.target, m_plan.declarations));
        note_lifted_limits(m_plan.policies);
        add(differences_beside(m_successors, reach, m_facts, models()));
        judge();
    }

    void plan_here()
    {
        auto needed = needed_policies(m_source, m_facts.target, m_successors, {});
        auto vhost = with(m_facts.target, {.policies = needed.all()});
        auto const lifting = needed_policies(m_source, vhost, m_successors, {}, added_keys(m_facts));
        m_plan.declarations.policies = lifting.all();
        note_lifted_limits(lifting.splits);
        vhost = with(std::move(vhost), m_plan.declarations);
        std::map<std::string_view, topology::Queue const*> replacements;
        for (auto const& queue : m_successors) {
            replacements[queue.after.name] = &queue.after;
        }
        for (auto& queue : vhost.queues) {
            if (auto const found = replacements.find(queue.name); found != replacements.end()) {
                queue = *found->second;
            }
        }
        m_plan.policies = std::move(needed.splits);
        auto const& after = m_after.emplace(std::move(vhost));
        add(topology::differences(m_source, after));
        judge();
        ask_for_policies(after);
        if (m_facts.mode == Mode::in_place) {
            plan_replacements();
        }
    }

    /// In its own vhost a migration sets no lasting policies that it was not asked for: their owner does.
    void ask_for_policies(topology::Model const& after)
    {
        std::set<std::string> waiting;
        for (auto const& split : m_plan.policies) {
            waiting.insert(split.queues.begin(), split.queues.end());
        }
        topology::Policies const today(m_facts.target.version, m_facts.target.vhost, m_facts.target.policies);
        for (auto const& name : waiting) {
            auto const& queue = *after.queue(name);
            std::vector<std::string> texts;
            for (auto& one : topology::differences({Kind::queue, name}, after.behavior(queue), today.behavior(queue))) {
                if (one.key != "delivery-limit" || m_plan.declarations.policies.empty()) {
                    texts.push_back(one.change.empty() ? one.text : one.change);
                }
            }
            reasons(name).push_back({.verdict = Verdict::configuration,
                                     .key = "policy",
                                     .text = fmt::format("the quorum queue would not get the same policy keys{}{}",
                                                         texts.empty() ? "" : ": ", fmt::join(texts, "; ")),
                                     .remedy = "Set the policies that --plan shows."});
        }
    }

    void plan_replacements()
    {
        Gap const gap(m_source, m_facts);
        std::set<std::string> exchanges;
        for (auto const& queue : m_successors) {
            auto const& name = queue.after.name;
            auto& spare = m_plan.queues[m_places.at(name)].spare;
            spare = spare_for(m_source, *queue.before,
                              {.successor = queue.after.arguments, .may_set_policies = m_facts.may_set_policies});
            add(spare.problems);
            std::ranges::move(gap.reasons(name, ", or use --to-vhost"), std::back_inserter(reasons(name)));
            for (auto const* const binding : m_source.bindings_to({Kind::queue, name})) {
                exchanges.insert(binding->source);
            }
        }
        for (auto const& name : exchanges) { // their bindings are removed and made again
            if (auto const* const exchange = m_source.exchange(name)) {
                auto unknown = m_source.behavior(*exchange).unknown;
                std::erase_if(unknown, [&](topology::Unknown const& one) { return one.key != exchange->type; });
                add(unknowns_of({Kind::exchange, name}, unknown));
            }
        }
    }

    /// Before RabbitMQ 3.13 the broker stores such messages in the form of AMQP 0-9-1, which a move keeps.
    void consider_amqp10()
    {
        if (m_facts.amqp10_clients != 0U && !m_places.empty() &&
            release::has(m_facts.source.version, release::Feature::message_containers)) {
            add({{.object = {Kind::vhost, m_facts.source.vhost},
                  .key = "amqp-1.0",
                  .text = fmt::format("{} AMQP 1.0 clients, whose messages lose subject, to, group-sequence, "
                                      "absolute-expiry-time and the types of their IDs when they are moved",
                                      m_facts.amqp10_clients ? "it has" : "it is not known whether it has"),
                  .remedy = "Pause those publishers, and let the consumers empty their queues first."}});
        }
    }

    /// Only a migration in place takes the messages out of them.
    void name_spare_queues()
    {
        for (auto const& queue : m_facts.source.queues) {
            if (auto const original = original_of(queue)) {
                add({{.impact = m_facts.mode == Mode::in_place ? topology::Impact::note : topology::Impact::loss,
                      .object = {Kind::queue, queue.name},
                      .key = "interrupted",
                      .text = fmt::format(
                          "a migration of \"{}\" in place is unfinished, and its messages may wait here", *original),
                      .remedy = "Migrate that queue again with --in-place, or add --rollback to undo it."}});
            }
        }
    }

    void conclude()
    {
        for (auto& one : m_plan.queues) {
            for (auto& reason : one.reasons) {
                if (reason.acceptable && topology::is_accepted(reason.key, m_options.accepted)) {
                    reason.verdict = Verdict::ready;
                    reason.remedy = reason.setting.empty() ? reason.remedy : ""; // it would lead to a restart
                    reason.setting.clear();
                }
                one.verdict = std::max(one.verdict, reason.verdict);
            }
            std::ranges::stable_sort(one.reasons, std::greater(), &Reason::verdict);
            if (one.is_candidate() || one.follows) {
                m_plan.messages += one.messages ? *one.messages : 0;
                m_plan.messages_known = m_plan.messages_known && one.messages.has_value();
            }
            m_plan.ready = m_plan.ready &&
                           (one.verdict <= Verdict::ready || one.follows || (!one.is_candidate() && !m_options.named));
        }
        auto accepted = m_options.accepted;
        accepted.insert(k_consistent_hash);
        m_plan.obstacles = unaccepted(m_plan.differences, topology::Impact::change, accepted);
        m_plan.ready = m_plan.ready && m_plan.obstacles.empty();
    }

    void estimate()
    {
        std::vector<std::string> names;
        for (auto const& one : m_plan.queues) {
            if (one.is_candidate() || one.follows) {
                names.push_back(one.name);
            }
        }
        m_plan.workload = workload_of(m_facts);
        m_plan.stops_consumers = m_facts.mode == Mode::in_place;
        m_plan.time_to_move =
            duration_of(m_plan.stops_consumers ? Way::in_place : Way::elsewhere, names, m_plan.workload);
    }

    void put_in_order()
    {
        std::set<std::string> catching; // queues that are named as the place for dead letters
        for (auto const& queue : m_successors) {
            if (auto const dead = m_source.dead_letters(*queue.before); dead && dead->routing_key) {
                catching.insert(*dead->routing_key);
            }
        }
        std::ranges::stable_sort(m_plan.queues, {}, [&](QueueVerdict const& one) {
            return std::tuple(!catching.contains(one.name), one.messages.lower_bound(), std::string_view(one.name));
        });
    }

    Facts const& m_facts;
    PlanOptions const& m_options;
    topology::Model const m_source;
    std::optional<topology::Model> m_after; ///< the vhost of the quorum queues, when all is done
    topology::Arguments const m_added;
    std::vector<Successor> m_successors;
    std::map<std::string, std::size_t> m_places; ///< of the queues that are migrated, in m_plan.queues
    Plan m_plan;
};

} // namespace

bool QueueVerdict::is_down() const
{
    return std::ranges::contains(reasons, k_queue_down, &Reason::key);
}

Plan plan_of(Facts const& facts, PlanOptions const& options)
{
    return Planner(facts, options).plan();
}

} // namespace rmqha::migration
