#include "migration/verdict.hpp"

#include "maintenance/releases.hpp"

#include "policy/in_force.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::migration {

namespace {

using maintenance::Version;

Version version_of(Facts const& facts)
{
    constexpr maintenance::Series k_newest{99, 0};
    return maintenance::parse_version(facts.version).value_or(Version{k_newest, std::nullopt});
}

std::string name_of(Subscriber const& one)
{
    auto const address = one.channel.substr(0, one.channel.find(" -> "));
    return fmt::format("{}@{}{}", one.user, address, one.client.empty() ? "" : " (" + one.client + ")");
}

/// What the rules look at, and where they put what they find.
class Judge {
public:
    Judge(QueueFacts const& queue, Facts const& facts, policy::Evaluator const& evaluator)
        : m_queue(queue), m_facts(facts), m_evaluator(evaluator), m_version(version_of(facts))
    {
    }

    std::vector<Reason> reasons()
    {
        judge_kind();
        if (!m_reasons.empty()) {
            return std::move(m_reasons);
        }
        judge_priorities();
        judge_overflow();
        judge_expiry();
        judge_deliveries();
        judge_declares();
        judge_consumers();
        return std::move(m_reasons);
    }

private:
    using Test = bool (*)(Subscriber const&);

    void add(Reason reason) { m_reasons.push_back(std::move(reason)); }
    void stays(char const* key, char const* why) { add({.verdict = Verdict::stays_classic, .key = key, .text = why}); }

    void judge_kind()
    {
        auto const& queue = m_queue.queue;
        if (queue.exclusive) {
            stays("exclusive", "exclusive: it belongs to one connection, and no quorum queue can");
        } else if (queue.name.starts_with("amq.")) {
            stays("server-named", "its name was made by the broker, which makes none for quorum queues");
        } else if (m_queue.auto_delete) {
            stays("auto-delete",
                  "auto-delete: no quorum queue is deleted with its last consumer; x-expires is similar");
        } else if (!m_queue.durable) {
            stays("transient", "transient: a quorum queue is always durable");
        }
        for (std::string const key : {"expires", "message-ttl", "overflow"}) {
            if (queue.arguments.contains("x-" + key) && m_evaluator.rules().refuses("quorum", key)) {
                add({.verdict = Verdict::stays_classic,
                     .key = "x-" + key,
                     .text = fmt::format("quorum queues of RabbitMQ {} do not support x-{}", m_facts.version, key),
                     .remedy = "Upgrade first, or migrate to a newer cluster."});
            }
        }
    }

    void judge_priorities()
    {
        if (!m_queue.queue.arguments.contains("x-max-priority") || m_version.series >= maintenance::Series{4, 3}) {
            return;
        }
        bool const two = m_version.series >= maintenance::Series{4, 0};
        add({.verdict = Verdict::meaning,
             .key = "x-max-priority",
             .text = two ? "quorum queues have only two priorities before RabbitMQ 4.3: up to 4, and 5 or higher"
                         : "quorum queues ignore priorities before RabbitMQ 4.0"});
    }

    std::optional<std::string> value_at(char const* key, char const* type) const
    {
        auto queue = m_queue.queue;
        queue.type = type;
        return policy::value_at(queue, m_evaluator.effective(queue).definition, key, m_evaluator.rules());
    }

    /// What the classic queue has from a policy is carried over: see PolicySplit.
    bool will_have(char const* key) const { return value_at(key, "quorum") || value_at(key, "classic"); }

    void judge_overflow()
    {
        if (value_at("overflow", "classic") == R"("reject-publish-dlx")") {
            add({.verdict = Verdict::meaning,
                 .key = "x-overflow",
                 .text = "reject-publish-dlx becomes reject-publish: messages above the limit are refused, and no "
                         "longer dead-lettered",
                 .remedy = "Publishers must handle refused messages (basic.nack)."});
        }
    }

    void judge_expiry()
    {
        if (will_have("expires")) {
            add({.verdict = Verdict::meaning,
                 .key = "x-expires",
                 .text =
                     "it expires without use, and a quorum queue that waits for its consumers could be deleted with "
                     "its messages",
                 .remedy = "Remove the limit for the migration, or start the consumers in time."});
        }
    }

    void judge_deliveries()
    {
        bool const limited =
            m_version.series >= maintenance::Series{4, 0} && !m_facts.delivery_limit && !will_have("delivery-limit");
        if (limited && !will_have("dead-letter-exchange")) {
            add({.verdict = Verdict::meaning,
                 .key = "x-delivery-limit",
                 .text = "messages that are requeued more than 20 times would be dropped",
                 .remedy = "Add --delivery-limit unlimited, or set a dead-letter exchange by policy first."});
        }
    }

    /// Programs that declare the queue do so as the classic one that it was.
    void judge_declares()
    {
        bool const modern = m_version.series >= maintenance::Series{4, 0};
        if (m_facts.relaxed || (modern && m_facts.quorum_vhosts.contains(m_queue.queue.vhost))) {
            return;
        }
        constexpr Version k_first_relaxed{{3, 11}, 16};
        if (m_version >= k_first_relaxed) {
            add({.verdict = Verdict::configuration,
                 .key = "declare",
                 .text = "programs that declare it as a classic queue would be refused",
                 .remedy = "Set the relaxed check on all nodes.",
                 .setting = k_relaxed_setting});
            return;
        }
        add({.verdict = Verdict::clients,
             .key = "declare",
             .text = "programs that declare it must do so with x-queue-type quorum, or passively",
             .clients = names_of([](Subscriber const&) { return true; })});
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
        bool const per_consumer = m_version.series >= maintenance::Series{4, 3};
        judge_consumers_that([](Subscriber const& one) { return one.global_prefetch; },
                             {.verdict = per_consumer ? Verdict::ready : Verdict::clients,
                              .key = "global-prefetch",
                              .text = per_consumer ? "the prefetch limit of a channel becomes one of each consumer"
                                                   : "consumers with a prefetch limit for the whole channel (basic.qos "
                                                     "global) would lose their connection",
                              .remedy = per_consumer ? "" : "Set the prefetch for each consumer."});
        judge_consumers_that([](Subscriber const& one) { return one.exclusive; },
                             {.verdict = Verdict::clients,
                              .key = "exclusive-consumer",
                              .text = "an exclusive consumer would no longer be alone",
                              .remedy = "Use a single active consumer (x-single-active-consumer)."});
        if (m_version.series < maintenance::Series{4, 0}) {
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
        auto const* const all = management::value_of(m_facts.subscribers);
        for (auto const& one : all == nullptr ? std::vector<Subscriber>{} : *all) {
            if (one.vhost == m_queue.queue.vhost && one.queue == m_queue.queue.name && test(one)) {
                names.push_back(name_of(one));
            }
        }
        std::ranges::sort(names);
        names.erase(std::unique(names.begin(), names.end()), names.end());
        return names;
    }

    void judge_consumers_that(Test test, Reason reason)
    {
        reason.clients = names_of(test);
        if (!reason.clients.empty()) {
            add(std::move(reason));
        }
    }

    QueueFacts const& m_queue;
    Facts const& m_facts;
    policy::Evaluator const& m_evaluator;
    Version const m_version;
    std::vector<Reason> m_reasons;
};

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

QueueVerdict verdict_of(QueueFacts const& queue, Facts const& facts, policy::Evaluator const& evaluator,
                        std::set<std::string> const& accepted)
{
    if (queue.queue.type != "classic") {
        return {.facts = &queue, .verdict = Verdict::done, .reasons = {}};
    }
    QueueVerdict result{.facts = &queue, .reasons = Judge(queue, facts, evaluator).reasons()};
    for (auto& reason : result.reasons) {
        bool const agreed = reason.verdict != Verdict::stays_classic && accepted.contains(reason.key);
        reason.verdict = agreed ? Verdict::ready : reason.verdict;
        result.verdict = std::max(result.verdict, reason.verdict);
    }
    std::ranges::stable_sort(result.reasons, std::greater(), &Reason::verdict);
    return result;
}

} // namespace rmqha::migration
