#include "health/baseline.hpp"

#include "base/first_few.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "flow/balance.hpp"
#include "flow/behaviors.hpp"
#include "flow/collect.hpp"
#include "health/checks.hpp"
#include "health/digest.hpp"
#include "health/report.hpp"
#include "health/urgency.hpp"
#include "management/own_queues.hpp"
#include "management/site_objects.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::health {
namespace {

using QueuesByName = std::map<QueueName, Queue const*>;

QueuesByName queues_by_name(Snapshot const& snapshot)
{
    QueuesByName queues;
    for (auto const& queue : *snapshot.queues) {
        queues[name_in_baseline(queue.vhost, queue.name)] = &queue;
    }
    return queues;
}

QueueName name_in_baseline_of(Finding const& finding)
{
    return name_in_baseline(finding.object.vhost(), finding.object.queue());
}

std::string short_name_of(QueueName const& name)
{
    return short_name(Object::of_queue(name.first, name.second));
}

bool is_queue_warning(Finding const& finding)
{
    return finding.severity == Severity::warning && !finding.object.queue().empty() && !is_caused_by_node(finding);
}

bool is_deserted(Finding const& finding)
{
    return finding.backlog && finding.backlog->trend == flow::Trend::deserted;
}

bool is_about_length(Finding const& finding)
{
    return concerns(finding, {k_no_consumer, k_backlog});
}

bool counts_replicas(Finding const& finding)
{
    return finding.value && (finding.unit == "replicas" || finding.unit == "members");
}

/// Whether the entry is about this finding, however bad it is now.
bool lists(KnownQueue const& entry, Finding const& finding)
{
    // The end of a batch job, or of a move by an operator, can look like a worker that has died.
    return (entry.codes.contains(finding.code) || (entry.messages_max && finding.code == k_backlog)) &&
           (!is_deserted(finding) || finding.backlog->was_brief);
}

/// The end of the evidence; empty if it is no worse than the entry allows.
std::string excess_over(KnownQueue const& entry, Finding const& finding, Queue const& queue)
{
    if (counts_replicas(finding) && entry.replicas && *finding.value < static_cast<double>(*entry.replicas)) {
        return fmt::format("; it had {} in the baseline", *entry.replicas);
    }
    if (!is_about_length(finding)) {
        return {};
    }
    auto const allowed = entry.messages_max.value_or(entry.messages.value_or(0));
    auto const length = queue.messages.lower_bound();
    if (length > allowed) {
        return "; the baseline allows " + base::format_count(allowed);
    }
    // It has been emptied since, and the old count would hide as many new messages.
    bool const grows_again = !entry.messages_max && length < allowed && queue.consumers == 0U && finding.backlog &&
                             finding.backlog->trend == flow::Trend::growing;
    return grows_again ? "; it is filling again since it was emptied" : "";
}

/// By the name of a bounded queue: one whose dead letters it has lately dropped or refused. Its length cannot show
/// that.
std::map<QueueName, std::string> overflowing_queues(Snapshot const& snapshot)
{
    std::map<QueueName, std::string> sources;
    if (!snapshot.flow) {
        return sources;
    }
    for (auto const& [key, queue] : snapshot.flow->facts.queues) {
        auto const& bounded = queue.dead_letter_route.bounded;
        auto const balance = bounded.empty() ? std::nullopt : flow::balance_of(queue, snapshot.flow->facts);
        if (balance && balance->unaccounted > 0) {
            sources[name_in_baseline(key.first, bounded)] = key.second;
        }
    }
    return sources;
}

Finding unreadable_baseline(std::string const& problem)
{
    Finding finding{.code = k_baseline_unreadable,
                    .severity = Severity::unknown,
                    .object = k_check_itself,
                    .evidence = problem,
                    .remedy = "correct the baseline, or restore it; until then, known and new warnings about queues "
                              "cannot be told apart",
                    .cause = "check"};
    finding.also = codes::needing(codes::Fact::queue_list);
    return finding;
}

void add_note(std::vector<std::string>& notes, char const* text, std::vector<std::string> const& names)
{
    constexpr std::size_t k_most_listed_names = 10;
    if (!names.empty()) {
        notes.push_back(text + base::first_few(names, k_most_listed_names));
    }
}

/// Gathers the entries of one run.
class BaselineWriter {
public:
    BaselineWriter(Baseline const& old, Snapshot const& snapshot)
        : m_old(old), m_snapshot(snapshot), m_queues(queues_by_name(snapshot))
    {
        m_new.audit = old.audit;
    }

    void keep(std::function<bool(QueueName const&)> const& is_in_scope)
    {
        auto const is_unseen = [&](QueueName const& name) {
            auto const queue = m_queues.find(name);
            return !is_in_scope(name) || m_snapshot.hidden_vhosts.contains(name.first) ||
                   (queue != m_queues.end() && (!queue->second->messages || !queue->second->consumers));
        };
        for (auto const& [name, entry] : m_old.queues) {
            if (is_unseen(name) || (entry.messages_max && m_queues.contains(name))) {
                m_new.queues[name] = entry;
            }
        }
        std::ranges::copy_if(m_old.consumed, std::inserter(m_new.consumed, m_new.consumed.end()), is_unseen);
    }

    void add_consumers()
    {
        for (auto const& [name, queue] : m_queues) {
            if (queue->consumers > 0U && queue->durable && !queue->exclusive && !queue->auto_delete &&
                !queue->arguments.contains("x-expires") && !flow::is_session_queue(queue->name) &&
                !management::is_own_queue(queue->name) && !management::is_site_object(queue->name)) {
                m_new.consumed.insert(name);
            }
        }
    }

    /// A worker that is down for now must not drop out of the baseline.
    void keep_missing_consumers()
    {
        for (auto const& [name, queue] : m_queues) {
            if (queue->consumers == 0U && m_old.expects_consumers(*queue)) {
                m_new.consumed.insert(name);
                m_missed.insert(name);
            }
        }
    }

    void add(Finding const& finding)
    {
        auto const name = name_in_baseline_of(finding);
        if (m_missed.contains(name) && is_about_length(finding)) {
            return;
        }
        auto const queue = m_queues.find(name);
        bool const all_serve = std::ranges::all_of(m_snapshot.nodes, [](Node const& one) {
            return one.state == NodeState::running || one.state == NodeState::unreachable;
        });
        bool const is_about_copies = finding.code == "QUEUE-CRITICAL" || counts_replicas(finding);
        bool const was_listed = m_old.queues.contains(name) && lists(m_old.queues.at(name), finding);
        if (!is_queue_warning(finding) || (is_deserted(finding) && !was_listed) || queue == m_queues.end() ||
            (is_about_copies && !all_serve)) {
            m_refused.push_back(finding.code + " " + short_name(finding.object));
            if (is_deserted(finding) && !finding.backlog->was_brief && !m_new.queues.contains(name)) {
                m_new.consumed.insert(name);
            }
            return;
        }
        auto& entry = m_new.queues[name];
        entry.codes.insert(finding.code);
        entry.reason = m_old.queues.contains(name) ? m_old.queues.at(name).reason : "";
        if (is_about_length(finding)) {
            entry.messages = queue->second->messages.lower_bound();
        }
        if (counts_replicas(finding)) {
            entry.replicas = static_cast<std::uint64_t>(*finding.value);
        }
        if (finding.backlog) {
            entry.grows = !entry.messages_max && (finding.backlog->role == flow::Role::batch ||
                                                  finding.backlog->trend == flow::Trend::growing);
        }
        if (finding.backlog && finding.backlog->trend == flow::Trend::unknown) {
            m_unsampled.insert(name);
        }
        ++m_accepted[finding.code];
    }

    BaselineUpdate finish()
    {
        std::vector<std::string> accepted;
        for (auto const& [code, count] : m_accepted) {
            accepted.push_back(fmt::format("{} of {}", code, base::counted(count, "queue")));
        }
        std::vector<std::string> growing;
        for (auto const& [name, entry] : m_new.queues) {
            if (entry.grows) {
                growing.push_back(short_name_of(name));
            }
        }
        std::vector<std::string> released;
        for (auto const& name : m_old.consumed) {
            if (!m_new.consumed.contains(name)) {
                released.push_back(short_name_of(name));
            }
        }
        std::vector notes{accepted.empty() ? "no warning to accept"
                                           : fmt::format("accepted {}", fmt::join(accepted, ", ")),
                          "expects consumers on " + base::counted(m_new.consumed.size(), "queue")};
        std::vector<std::string> missed;
        std::ranges::transform(m_missed, std::back_inserter(missed), short_name_of);
        add_note(notes, "no longer expects consumers on ", released);
        add_note(notes, "their consumers are missing; if that is intended, remove them from [[consumed]]: ", missed);
        add_note(notes, "still growing, so they will be reported again unless you set their messages_max: ", growing);
        add_note(
            notes,
            "not accepted, because they are critical, not about one queue, or caused by a node or by consumers that "
            "have just left: ",
            m_refused);
        if (!m_unsampled.empty()) {
            notes.push_back(fmt::format("accepted {} whose last minutes are not known; check that none of them has "
                                        "just lost its consumers",
                                        base::counted(m_unsampled.size(), "queue")));
        }
        return {std::move(m_new), std::move(notes)};
    }

private:
    Baseline const& m_old;
    Snapshot const& m_snapshot;
    QueuesByName m_queues;
    Baseline m_new;
    std::map<std::string, std::size_t> m_accepted; ///< by code
    std::vector<std::string> m_refused;
    std::set<QueueName> m_unsampled;
    std::set<QueueName> m_missed; ///< they had consumers in the old baseline, and have none
};

} // namespace

QueueName name_in_baseline(std::string const& vhost, std::string const& queue)
{
    return {base::valid_utf8(vhost), base::valid_utf8(queue)};
}

bool Baseline::expects_consumers(management::Queue const& queue) const
{
    auto const name = name_in_baseline(queue.vhost, queue.name);
    return consumed.contains(name) && !(queues.contains(name) && queues.at(name).codes.contains(k_no_consumer));
}

std::size_t apply_baseline(std::vector<Finding>& findings, Snapshot const& snapshot, Rules const& rules)
{
    if (!rules.baseline || !snapshot.queues) {
        return 0;
    }
    auto const& baseline = *rules.baseline;
    if (!baseline.problem.empty()) {
        std::erase_if(findings, [](Finding const& one) { return is_queue_warning(one) && !is_deserted(one); });
        findings.push_back(unreadable_baseline(baseline.problem));
        sort_by_urgency(findings);
        return 0;
    }
    auto const queues = queues_by_name(snapshot);
    auto const overflowing = overflowing_queues(snapshot);
    std::vector<Finding> news;
    for (auto& finding : findings) {
        auto const name = name_in_baseline_of(finding);
        auto const entry = is_queue_warning(finding) ? baseline.queues.find(name) : baseline.queues.end();
        if (entry != baseline.queues.end() && queues.contains(name) && lists(entry->second, finding)) {
            auto excess = excess_over(entry->second, finding, *queues.at(name));
            if (excess.empty() && is_about_length(finding) && overflowing.contains(name)) {
                excess = fmt::format(R"(; it has no room for the new dead letters of "{}")", overflowing.at(name));
            }
            if (excess.empty()) {
                continue;
            }
            finding.evidence += excess;
        }
        news.push_back(std::move(finding));
    }
    auto const known = findings.size() - news.size();
    findings = std::move(news);
    return known;
}

std::vector<std::string> stale_entries(Baseline const& baseline, Snapshot const& snapshot,
                                       std::function<bool(QueueName const&)> const& is_in_scope)
{
    if (!snapshot.queues) {
        return {};
    }
    auto const queues = queues_by_name(snapshot);
    std::vector<std::string> shorter;
    for (auto const& [name, entry] : baseline.queues) {
        if (queues.contains(name) && entry.messages && !entry.messages_max &&
            queues.at(name)->messages < *entry.messages) {
            shorter.push_back(short_name_of(name));
        }
    }
    std::vector<std::string> missing;
    for (auto const& name : baseline.consumed) {
        if (!queues.contains(name) && is_in_scope(name) && !snapshot.hidden_vhosts.contains(name.first)) {
            missing.push_back(short_name_of(name));
        }
    }
    std::vector<std::string> notes;
    add_note(notes, "shorter than in the baseline, which can hide new messages until you write it again: ", shorter);
    add_note(notes, "the baseline expects consumers on queues that do not exist: ", missing);
    return notes;
}

BaselineUpdate updated_baseline(Baseline const& old, std::vector<Finding> const& findings, Snapshot const& snapshot,
                                std::function<bool(QueueName const&)> const& is_in_scope)
{
    BaselineWriter writer(old, snapshot);
    writer.keep(is_in_scope);
    writer.add_consumers();
    writer.keep_missing_consumers();
    for (auto const& finding : findings) {
        if (finding.severity >= Severity::warning && finding.code != k_score_low) {
            writer.add(finding);
        }
    }
    return writer.finish();
}

} // namespace rmqha::health
