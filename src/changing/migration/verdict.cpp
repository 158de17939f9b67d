#include "migration/verdict.hpp"

#include "base/units.hpp"
#include "migration/declares.hpp"
#include "migration/permissions.hpp"
#include "migration/spare.hpp"
#include "topology/binding_arguments.hpp"
#include "topology/dead_letters.hpp"
#include "topology/delayed.hpp"
#include "transfer/router.hpp"
#include "transfer/target_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::migration {

namespace {

/// What the rules look at, and where they put what they find.
class Judge {
public:
    Judge(Successor const& queue, Facts const& facts, Models const& models)
        : m_queue(queue),
          m_facts(facts),
          m_models(models),
          m_behavior(models.after.behavior(queue.after)),
          m_version(target_version(facts))
    {
        if (auto const* const all = management::value_of(facts.subscribers)) {
            auto one = std::ranges::lower_bound(*all, queue.after.name, {}, &Subscriber::queue);
            for (; one != all->end() && one->queue == queue.after.name; ++one) {
                if (one->vhost == facts.source.vhost) {
                    m_subscribers.push_back(&*one);
                }
            }
        }
    }

    std::vector<Reason> reasons()
    {
        judge_permissions();
        judge_priorities();
        judge_expiry();
        judge_delays();
        judge_deliveries();
        judge_declares();
        judge_bindings();
        judge_shovels();
        judge_addresses();
        judge_sizes();
        judge_application();
        judge_consumers();
        return std::move(m_reasons);
    }

private:
    using Test = bool (*)(Subscriber const&);

    void add(Reason reason) { m_reasons.push_back(std::move(reason)); }

    void judge_permissions()
    {
        if (auto const found = m_facts.denied.find(m_queue.after.name); found != m_facts.denied.end()) {
            add({.verdict = Verdict::configuration,
                 .key = "permissions",
                 .text = found->second,
                 .remedy = needed_permissions(found->first),
                 .acceptable = false});
        }
    }

    void judge_priorities()
    {
        bool const is_strict = release::has(m_version, release::Feature::strict_quorum_priorities);
        if (!m_queue.before->arguments.contains("x-max-priority")) {
            if (m_behavior.priorities > 1) {
                add({.key = "priority",
                     .text = is_strict ? "messages with a higher priority property will be delivered first, and those "
                                         "without one count as 4"
                                       : "messages with a priority of 5 or higher will be preferred"});
            }
        } else if (is_strict) { // source: DEFAULT_PRIORITY in rabbit_fifo.erl
            add({.verdict = Verdict::meaning,
                 .key = "x-max-priority",
                 .text = "a message without a priority counts as 4 instead of 0, so it would overtake those with a "
                         "priority of 3 or lower",
                 .remedy = "Have the publishers give every message a priority."});
        } else {
            add({.verdict = Verdict::meaning,
                 .key = "x-max-priority",
                 .text = m_behavior.priorities > 1
                             ? "quorum queues have only two priorities before RabbitMQ 4.3: up to 4, and 5 or higher"
                             : "quorum queues ignore priorities before RabbitMQ 4.0"});
        }
    }

    void judge_expiry()
    {
        if (m_behavior.expires) {
            add({.verdict = Verdict::meaning,
                 .key = "x-expires",
                 .text = "it expires without use, and declaring a quorum queue again does not count as use: while it "
                         "has no consumers, it can be deleted with its messages",
                 .remedy = "Remove the limit, or make sure that it always has a consumer."});
        }
    }

    /// A moved message begins its TTL anew.
    void judge_delays()
    {
        auto const& name = m_queue.after.name;
        auto const before = m_models.before.behavior(*m_queue.before);
        auto const messages = m_facts.messages.find(name);
        if (is_delay_queue(before) && (messages == m_facts.messages.end() || messages->second > 0)) {
            base::milliseconds const delay(*before.message_ttl);
            add({.verdict = delay > transfer::k_harmless_delay ? Verdict::meaning : Verdict::ready,
                 .key = "delay-queue",
                 .text = fmt::format("it is a delay queue, and the delay of its messages starts again: they arrive up "
                                     "to {} late",
                                     base::format_duration(delay)),
                 .remedy = delay > transfer::k_harmless_delay ? "Migrate it when it is empty, or leave it out." : ""});
        }
        if (auto const exchanges = delayed_exchanges_before(m_models.before, std::set{name});
            m_facts.mode == Mode::elsewhere && !exchanges.empty()) {
            add({.key = "x-delayed-message",
                 .text = fmt::format(R"(messages that wait in exchange "{}" will still arrive in the old queue)",
                                     *exchanges.begin()),
                 .remedy = "Run the same command again when they are due."});
        }
    }

    /// A limit that somebody chose is no objection, nor is the default one where it drops nothing.
    void judge_deliveries()
    {
        if (m_behavior.delivery_limit.value_or(topology::k_endless_deliveries) >= topology::k_endless_deliveries) {
            return;
        }
        auto const& model = m_models.after;
        bool const kept = may_keep_dead_letters(model, m_behavior);
        bool const chosen = m_queue.after.arguments.contains("x-delivery-limit") ||
                            model.policies().effective(m_queue.after).definition.contains("delivery-limit");
        add({.verdict = kept || chosen ? Verdict::ready : Verdict::meaning,
             .key = "x-delivery-limit",
             .text = fmt::format("messages that are requeued more than {} times would be {}",
                                 *m_behavior.delivery_limit, kept ? "dead-lettered" : "dropped"),
             .remedy = m_queue.after.arguments.contains("x-delivery-limit")
                           ? "Programs that declare it as a quorum queue must give the same x-delivery-limit."
                       : kept || chosen
                           ? ""
                           : "Add --delivery-limit unlimited, or set a dead-letter exchange by policy first."});
    }

    /// Programs that declare the queue do so as the classic one that it was.
    void judge_declares()
    {
        auto reason = declare_objection(m_queue, m_facts);
        if (!reason) {
            return;
        }
        if (reason->verdict == Verdict::clients) {
            reason->clients = names_of([](Subscriber const&) { return true; });
        }
        if (m_facts.mode == Mode::elsewhere) { // clients change the vhost or cluster, and so can change their declares
            reason->verdict = Verdict::ready;
        }
        add(std::move(*reason));
    }

    void judge_bindings()
    {
        for (auto const* const binding : m_models.before.bindings_to({topology::Kind::queue, m_queue.after.name})) {
            if (!topology::exact_arguments(*binding)) {
                add({.verdict = Verdict::unknown,
                     .key = "binding",
                     .text =
                         fmt::format("its binding to exchange \"{}\" has arguments that rmqha cannot reproduce exactly",
                                     binding->source),
                     .remedy = "Remove the binding, migrate the queue, and let its client bind it again.",
                     .acceptable = false});
                return;
            }
        }
    }

    void judge_shovels()
    {
        auto const* const links = management::value_of(m_facts.links);
        if (links != nullptr && links->shovel_queues.contains(m_queue.after.name)) {
            add({.verdict = Verdict::clients,
                 .key = "shovel",
                 .text = fmt::format("shovel \"{}\" uses a queue of this name, and may declare it as a classic queue",
                                     links->shovel_queues.at(m_queue.after.name)),
                 .remedy = "Delete the shovel, and create it again after the migration."});
        }
    }

    /// See transfer::Router.
    void judge_addresses()
    {
        constexpr std::size_t k_most_compared = 100; // with more bindings, an exchange counts as shared
        auto const& model = m_models.after;
        auto const is_shared = [&](topology::Binding const* one) {
            return one->routing_key != m_queue.after.name &&
                   (model.bindings_from(one->source).size() > k_most_compared ||
                    model.route({one->source, one->routing_key}).queues.size() > 1);
        };
        auto const bindings = model.bindings_to({topology::Kind::queue, m_queue.after.name});
        if (std::ranges::any_of(bindings, is_shared) || (m_facts.mode == Mode::in_place && !bindings.empty())) {
            add({.key = transfer::k_exchange_key,
                 .text = fmt::format(
                     "{}moved messages may show an exchange rmqha.move.*, which stays bound to the queue",
                     m_facts.mode == Mode::in_place ? "if publishers are running, or other queues get the same keys, "
                                                    : "other queues may get the same keys, so "),
                 .remedy = "If its consumers never republish a message to the exchange that it came from, "
                           "--accept temporary-exchange removes that at the end."});
        }
    }

    /// Only the defaults can be compared: the management API reports neither the limit nor the largest message.
    void judge_sizes()
    {
        constexpr std::uint64_t k_limit = 16U << 20U;
        constexpr auto k_feature = release::Feature::small_default_message_size;
        auto const messages = m_facts.messages.find(m_queue.after.name);
        auto const bytes = m_facts.bytes.find(m_queue.after.name);
        bool const is_known = bytes != m_facts.bytes.end();
        if (!release::has(m_version, k_feature) || release::has(m_facts.source.version, k_feature) ||
            messages == m_facts.messages.end() || messages->second == 0 || (is_known && bytes->second <= k_limit)) {
            return;
        }
        bool const is_sure = is_known && bytes->second / messages->second > k_limit;
        add({.verdict = is_sure ? Verdict::configuration : Verdict::ready,
             .key = "message-size",
             .text = fmt::format("{} messages over {}, which the target refuses by default",
                                 is_sure ? "it has" : "it may have", base::format_size(k_limit)),
             .remedy = is_sure ? "Raise max_message_size there, then add --accept message-size."
                               : "If so, the migration stops at the first until you raise max_message_size there.",
             .setting = is_sure ? "max_message_size = 134217728" : ""});
    }

    /// Null if it is not known.
    topology::Application const* application() const
    {
        for (auto const* const one : m_subscribers) {
            if (one->application != nullptr) {
                return one->application;
            }
        }
        return topology::application_of(m_models.before, m_queue.after.name);
    }

    void judge_application()
    {
        bool const refuses_global = !release::has(m_version, release::Feature::global_prefetch_per_consumer);
        auto const* const known = application();
        if (known == nullptr) {
            if (refuses_global && m_subscribers.empty() && management::value_of(m_facts.subscribers) != nullptr) {
                add({.key = "consumers",
                     .text = "it has no consumers now, so they could not be checked. Quorum queues refuse those with a "
                             "prefetch limit for the whole channel (basic.qos global)",
                     .remedy = "Plan again while they run."});
            }
            return;
        }
        auto const is_safe = [](Subscriber const* one) { return one->global_prefetch == false || one->prefetch > 0U; };
        if (known->sets_global_prefetch && refuses_global &&
            (m_subscribers.empty() || !std::ranges::all_of(m_subscribers, is_safe))) {
            m_has_judged_prefetch = true;
            add({.verdict = Verdict::clients,
                 .key = "global-prefetch",
                 .text = fmt::format("by default, {} workers set a prefetch limit for the whole channel (basic.qos "
                                     "global), and cannot consume from a quorum queue",
                                     known->name),
                 .remedy = fmt::format("{} Then add --accept global-prefetch.", known->for_quorum),
                 .clients = names_of([](Subscriber const&) { return true; })});
        } else {
            add({.key = "application",
                 .text = fmt::format("it seems to belong to {}", known->name),
                 .remedy = std::string(known->for_quorum)});
        }
    }

    void judge_consumers()
    {
        if (auto const* const problem = management::problem_of(m_facts.subscribers)) {
            add({.verdict = Verdict::unknown,
                 .key = "consumers",
                 .text = "its consumers are not known: " + problem->reason,
                 .remedy = "This requires a user with the tag monitoring."});
            return;
        }
        bool const per_consumer = release::has(m_version, release::Feature::global_prefetch_per_consumer);
        judge_consumers_that([](Subscriber const& one) { return one.global_prefetch == true; },
                             {.verdict = per_consumer ? Verdict::ready : Verdict::clients,
                              .key = "global-prefetch",
                              .text = per_consumer ? "the channel's prefetch limit will apply per consumer"
                                                   : "consumers with a prefetch limit for the whole channel (basic.qos "
                                                     "global) would lose their connection",
                              .remedy = per_consumer ? "" : "Set the prefetch for each consumer."});
        if (!per_consumer) { // such a consumer has no limit of its own, as a rule
            judge_consumers_that([](Subscriber const& one) { return !one.global_prefetch && !(one.prefetch > 0U); },
                                 {.verdict = Verdict::unknown,
                                  .key = "global-prefetch",
                                  .text = "the broker does not report whether these consumers have a prefetch limit "
                                          "for the whole channel (basic.qos global), which quorum queues refuse",
                                  .remedy = "Set the prefetch for each consumer."});
        }
        judge_consumers_that([](Subscriber const& one) { return one.exclusive; },
                             {.verdict = Verdict::clients,
                              .key = "exclusive-consumer",
                              .text = "an exclusive consumer would no longer be alone",
                              .remedy = "Use a single active consumer (x-single-active-consumer)."});
        if (release::has(m_version, release::Feature::mirroring)) {
            judge_consumers_that([](Subscriber const& one) { return one.cancels_on_failover; },
                                 {.verdict = Verdict::clients,
                                  .key = "x-cancel-on-ha-failover",
                                  .text = "consumers with the argument x-cancel-on-ha-failover would be refused",
                                  .remedy = "Remove the argument."});
        }
        judge_consumers_that([](Subscriber const& one) { return one.prefetch == std::uint64_t{0}; },
                             {.key = "prefetch",
                              .text = "consumers without a prefetch limit can hold thousands of messages each",
                              .remedy = "Set a prefetch."});
    }

    std::vector<std::string> names_of(Test test) const
    {
        std::vector<std::string> names;
        for (auto const* const one : m_subscribers) {
            if (test(*one)) {
                names.push_back(name_of(*one));
            }
        }
        std::ranges::sort(names);
        names.erase(std::unique(names.begin(), names.end()), names.end());
        return names;
    }

    void judge_consumers_that(Test test, Reason reason)
    {
        reason.clients = names_of(test);
        if (!reason.clients.empty() && !(m_has_judged_prefetch && reason.key.ends_with("prefetch"))) {
            add(std::move(reason));
        }
    }

    Successor const& m_queue;
    Facts const& m_facts;
    Models const& m_models;
    topology::QueueBehavior const m_behavior; ///< of the quorum queue
    release::Version const m_version;
    std::vector<Subscriber const*> m_subscribers; ///< of this queue
    bool m_has_judged_prefetch = false;           ///< for the application as a whole
    std::vector<Reason> m_reasons;
};

/// Whether only an operator policy limits the size of the queue, to the same figure before and after. That guards the
/// broker, and is no bound that an application counts on; and no move fills the queue beyond it.
bool is_same_operator_cap(std::string const& name, Models const& models)
{
    auto const& queue = *models.before.queue(name);
    auto const has_key = [](management::Policy const* one) { return one->definition.contains("max-length-bytes"); };
    return !queue.arguments.contains("x-max-length-bytes") &&
           std::ranges::none_of(models.before.policies().best(queue, management::PolicyKind::policy), has_key) &&
           models.before.behavior(queue).max_length_bytes ==
               models.after.behavior(*models.after.queue(name)).max_length_bytes;
}

} // namespace

std::string_view to_string(Verdict verdict)
{
    switch (verdict) {
    case Verdict::done:
        return "done";
    case Verdict::ready:
        return "ready";
    case Verdict::configuration:
        return "configuration";
    case Verdict::clients:
        return "clients";
    case Verdict::meaning:
        return "meaning";
    case Verdict::stays_classic:
        return "stays-classic";
    case Verdict::unknown:
        break;
    }
    return "unknown";
}

release::Version target_version(Facts const& facts)
{
    return release::version_or_newest(facts.target.version);
}

std::vector<Reason> reasons_to_stay(topology::Queue const& queue, Facts const& facts,
                                    std::set<std::string> const& accepted)
{
    std::vector<Reason> reasons;
    auto const stays = [&](std::string key, std::string text, base::Advice remedy = {}) {
        reasons.push_back({.verdict = Verdict::stays_classic,
                           .key = std::move(key),
                           .text = std::move(text),
                           .remedy = std::move(remedy),
                           .acceptable = false});
    };
    if (queue.exclusive) {
        stays("exclusive", "quorum queues cannot be exclusive");
    } else if (queue.name.starts_with("amq.")) {
        stays("server-named", "quorum queues cannot be named by the broker");
    } else if (queue.auto_delete) {
        stays("auto-delete", "quorum queues cannot be auto-delete; x-expires is similar");
    } else if (!queue.durable) {
        stays(k_transient, "quorum queues cannot be transient",
              facts.mode == Mode::elsewhere
                  ? "Once its clients have declared it in the target, this command moves its messages there."
                  : "");
    } else if (is_expiring_delay_queue(queue)) {
        stays("x-expires",
              "its clients keep this delay queue alive by declaring it, which does not renew the x-expires of a quorum "
              "queue",
              facts.mode == Mode::elsewhere
                  ? "Its clients declare it in the target. Run the same command again when its messages have expired."
                  : "");
    } else if (auto const owner = owner_of(queue);
               owner != topology::Owner::nobody && !accepted.contains("plugin-queue")) {
        stays("plugin-queue", fmt::format("it belongs to {}, which may depend on it as it is", to_string(owner)),
              "To migrate it anyway, add --accept plugin-queue.");
    }
    if (constexpr std::size_t k_longest_name = 255;
        facts.mode == Mode::in_place && spare_name(queue.name).size() > k_longest_name) {
        stays("name", "its name is too long for the name of a spare queue", "Use --to-vhost.");
    }
    for (std::string const key : {"expires", "message-ttl", "overflow"}) {
        if (queue.arguments.contains("x-" + key) && policy::rules_of(facts.target.version).refuses("quorum", key)) {
            stays("x-" + key,
                  fmt::format("quorum queues of RabbitMQ {} do not support x-{}", facts.target.version, key),
                  "Upgrade first, or migrate to a newer cluster.");
        }
    }
    return reasons;
}

std::vector<Reason> reasons_of(Successor const& queue, Facts const& facts, Models const& models)
{
    return Judge(queue, facts, models).reasons();
}

std::optional<Reason> reason_of(topology::Difference const& difference, Facts const& facts, Models const& models)
{
    using topology::Impact;
    auto const& key = difference.key;
    if (key == "delivery-limit" ||
        (key == "max-priority" && !release::has(facts.target.version, release::Feature::strict_quorum_priorities))) {
        return std::nullopt;
    }
    if (key == "max-length-bytes" && is_same_operator_cap(difference.object.name, models)) {
        return Reason{.key = key, .text = difference.text};
    }
    bool const by_argument = key == "overflow" || key == "max-priority" || key == "expires";
    return Reason{.verdict = difference.impact == Impact::note      ? Verdict::ready
                             : difference.impact == Impact::unknown ? Verdict::unknown
                                                                    : Verdict::meaning,
                  .key = by_argument ? "x-" + key : key,
                  .text = difference.text,
                  .remedy = difference.remedy};
}

} // namespace rmqha::migration
