#include "site/findings.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "site/cautions.hpp"
#include "site/fence.hpp"
#include "site/pair.hpp"
#include "site/plan.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::site {
namespace {

using health::Severity;

class Judge {
public:
    Judge(Status const& status, StatusLimits const& limits) : m_status(status), m_limits(limits) {}

    std::vector<health::Finding> findings()
    {
        judge_site(m_status.active,
                   base::advice("if it is lost, and not only cut off: {}", command("rmqha site switch --disaster")));
        judge_site(m_status.standby, "bring it back; until then, the buffers at the active site grow");
        judge_phase();
        if (m_status.record.phase == Phase::steady) {
            judge_setup();
            judge_trimmer();
            for (auto const& queue : m_status.queues) {
                judge_queue(queue);
            }
            judge_empty_queues();
            judge_vhosts();
        }
        std::ranges::stable_sort(m_findings, std::greater(), &health::Finding::severity);
        return std::move(m_findings);
    }

private:
    static health::Object object_of(SiteStatus const& site)
    {
        return health::Object::described_as(fmt::format("site \"{}\"", site.name));
    }
    static health::Object vhost_object(std::string const& name)
    {
        return health::Object::described_as(fmt::format("vhost \"{}\"", name));
    }
    base::Advice command(std::string const& pattern) const { return base::command(pattern + " {}", m_status.options); }
    base::Advice size_advice() const
    {
        return has_both() && takes_larger_messages(m_status.active.version, m_status.standby.version)
                   ? "if the standby logs \"message size\", raise its max_message_size; else "
                   : "";
    }

    base::Advice line_remedy() const
    {
        return size_advice() + "check the network between the sites, and whether the standby has an alarm";
    }

    bool has_both() const { return m_status.active.failure.empty() && m_status.standby.failure.empty(); }

    void add(health::Finding finding)
    {
        finding.cause = finding.code;
        m_findings.push_back(std::move(finding));
    }

    void judge_site(SiteStatus const& site, base::Advice const& remedy)
    {
        if (site.failure.empty()) {
            return;
        }
        auto const object = object_of(site);
        auto const evidence = site.failure.starts_with(object.text() + ": ")
                                  ? site.failure.substr(object.text().size() + 2)
                                  : site.failure;
        add({site.is_down ? "SITE-DOWN" : "SITE-NOT-CHECKED", site.is_down ? Severity::critical : Severity::unknown,
             object, evidence, site.remedy.empty() && site.is_down ? remedy : site.remedy});
    }

    void judge_phase()
    {
        auto const phase = m_status.record.phase;
        auto const since = base::format_time(m_status.record.decided);
        if (phase == Phase::promoted) {
            add({"SITE-NO-STANDBY", Severity::critical, object_of(m_status.standby),
                 fmt::format("it was given up at {}, and has not rejoined", since),
                 "when it is back: " + command("rmqha site rejoin")});
        } else if (phase != Phase::steady) {
            add({"SITE-SWITCHING", Severity::critical, object_of(m_status.active),
                 fmt::format("the switch to it began at {}, and is not finished", since),
                 "unless it is still running: " + command("rmqha site switch --resume")});
        }
        if (!m_status.unfenced.empty()) {
            add({"SITE-UNFENCED", Severity::critical, object_of(m_status.standby),
                 "the standby is open to " + first_and_more(m_status.unfenced),
                 "point its clients at the active site, then: " + command(phase == Phase::steady ? "setup"
                                                                          : phase == Phase::promoted
                                                                              ? "rejoin"
                                                                              : "switch --resume")});
        }
    }

    void judge_setup()
    {
        for (auto const& vhost : m_status.emptied_vhosts) {
            add({"SITE-DATA-LOST", Severity::critical, vhost_object(vhost),
                 fmt::format("queue \"{}\" at the active site shows no message, so its other messages may be lost too",
                             k_anchor),
                 "if they are: " + command("rmqha site switch --disaster --force") +
                     "; to give up the copies: " + command("rmqha site setup --accept lost-data")});
        }
        if (m_status.drift && !m_status.drift->empty()) {
            add({"SITE-DRIFT", Severity::warning, "definitions",
                 "not up to date: " + first_and_more(m_status.pending.empty() ? *m_status.drift : m_status.pending),
                 command("rmqha site setup")});
        }
        if (m_status.shares_link_user) {
            add({"SITE-SHARED-LOGIN", Severity::warning,
                 health::Object::described_as(fmt::format("user \"{}\"", k_site_name)),
                 "it may read the copies of all vhosts, and each vhost's policymakers can see its password",
                 command("rmqha site setup")});
        }
        for (auto const& orphan : m_status.orphans) {
            add({"SITE-ORPHAN", Severity::warning, health::Object::described_as(orphan.title),
                 "unused buffer: its cluster name does not match the other site's", command("rmqha site setup")});
        }
        if (!m_status.strays.empty()) {
            add({"SITE-STRAY", Severity::warning, object_of(m_status.standby),
                 "nobody consumes the messages in " + first_and_more(m_status.strays),
                 fmt::format("rmqha --context {} queue move QUEUE --to-context {}",
                             base::shell_word(m_status.standby.name), base::shell_word(m_status.active.name))});
        }
        if (m_status.undelivered > 0) {
            add({"SITE-UNDELIVERED", Severity::warning,
                 health::Object::described_as(base::counted(m_status.undelivered, "message")),
                 "the lost site had them, and they have reached no consumer since",
                 command("rmqha site rejoin --deliver")});
        }
        for (auto const& [site, queue] : m_status.unrouted) {
            add({"SITE-UNROUTED", Severity::warning, health::Object::of_queue(queue.first, queue.second),
                 "its messages may have reached no consumer: their queue was deleted, or they came just after a "
                 "binding was",
                 "purge it, or: " + move_back_command({site, m_status.active.name}, queue, "QUEUE")});
        }
    }

    void judge_trimmer()
    {
        constexpr auto k_stale_after = std::chrono::minutes(5);
        auto const& report = m_status.trim;
        if (has_both() && !m_status.is_trimming) {
            add({"SITE-NOT-TRIMMED", Severity::warning, object_of(m_status.standby), "nothing trims its copies",
                 command("rmqha site run")});
        } else if (has_both() && report && m_status.time - report->time > k_stale_after) {
            add({"SITE-NOT-TRIMMED", Severity::warning, object_of(m_status.standby),
                 "the last complete round was at " + base::format_time(report->time),
                 base::advice("read the log of {} on ", base::command("rmqha site run")) + report->process});
        } else if (has_both() && report && !report->failure.empty() && m_status.emptied_vhosts.empty()) {
            add({"SITE-NOT-TRIMMED", Severity::warning, object_of(m_status.standby), report->failure,
                 base::advice("read the log of {} on ", base::command("rmqha site run")) + report->process});
        }
    }

    bool has_open_gap(QueueStatus const& queue) const
    {
        return queue.gap != Gap::none && queue.gap != Gap::excluded &&
               !m_limits.accepted.contains(std::string(to_string(queue.gap)));
    }

    static bool is_exposed(QueueStatus const& queue)
    {
        return queue.messages > 0U || queue.proof == Proof::none_copied;
    }

    /// A queue that its consumers keep empty has messages at any other moment. One finding stands for each kind of gap.
    void judge_empty_queues()
    {
        std::map<Gap, std::vector<QueueStatus const*>> by_gap;
        for (auto const& queue : m_status.queues) {
            if (has_open_gap(queue) && queue.is_lasting && !is_exposed(queue)) {
                by_gap[queue.gap].push_back(&queue);
            }
        }
        for (auto const& [gap, queues] : by_gap) {
            auto const& first = *queues.front();
            add({"SITE-UNCOVERED", Severity::warning, health::Object::of_queue(first.vhost, first.name),
                 first.note + (first.messages ? "" : "; its length is not known") +
                     (queues.size() > 1 ? fmt::format("; likewise {}", base::counted(queues.size() - 1, "other queue"))
                                        : ""),
                 base::advice("{}{}if such messages may be lost with the site, add --accept {}", first.remedy,
                              first.remedy.empty() ? "" : "; ", to_string(gap))});
        }
    }

    void judge_vhosts()
    {
        for (auto const& vhost : m_status.forbidden_vhosts) {
            auto const messages =
                m_status.total([&](QueueStatus const& queue) { return queue.vhost == vhost ? queue.messages : 0; });
            add({"SITE-UNCOVERED", Severity::warning, vhost_object(vhost),
                 fmt::format(R"(user "{}" does not have all permissions in it; it holds {})", m_status.user,
                             messages ? base::counted(*messages, "message") : "an unknown number of messages"),
                 base::advice("leave it out with --vhosts of site setup, or at {}: {}", m_status.active.name,
                              grant_command(all_permissions(vhost, m_status.user)))});
        }
    }

    void judge_queue(QueueStatus const& queue)
    {
        auto const object = health::Object::of_queue(queue.vhost, queue.name);
        std::string const gap(to_string(queue.gap));
        auto const remedy = queue.remedy.empty() ? "" : queue.remedy + "; ";
        if (has_open_gap(queue) && is_exposed(queue)) {
            add({"SITE-UNCOVERED", Severity::warning, object,
                 queue.messages > 0U
                     ? fmt::format("{}; it holds {}", queue.note, base::counted(*queue.messages, "message"))
                     : queue.note,
                 remedy + "if its messages may be lost with the site, add --accept " + gap});
        }
        if (queue.bypassed > 0 && !m_limits.accepted.contains("default-exchange")) {
            add({"SITE-DEFAULT-EXCHANGE", Severity::warning, object,
                 fmt::format("{} came through the default exchange in the last {}, without a copy",
                             base::counted(queue.bypassed, "message"), base::format_duration(k_traffic_time)),
                 remedy + "if they may be lost with the site, add --accept default-exchange"});
        }
        if (queue.uses_extra_bcc && !queue.is_set_up) {
            add({"SITE-UNCOVERED", Severity::warning, object,
                 "it has no extra_bcc: the queue is new, or was deleted and declared again",
                 command("rmqha site setup")});
        }
        if (queue.lag && queue.lag->time > m_limits.lag_max) {
            add({"SITE-LAG", Severity::warning, object,
                 fmt::format("its copies are more than {} behind", base::format_duration(m_limits.lag_max)),
                 line_remedy()});
        }
        if (!queue.is_covered || !has_both()) {
            return;
        }
        judge_link(queue, object);
        if (queue.is_set_up && !queue.uncopied()) {
            add({"SITE-NOT-CHECKED", Severity::unknown, object,
                 "it, its buffer or its copy queue does not report a length",
                 base::advice("run {} for both sites", base::command("rmqha monitor status"))});
        } else if (queue.is_set_up && queue.gap == Gap::none && queue.uncopied() > 0U &&
                   !m_limits.accepted.contains("default-exchange") && !m_limits.accepted.contains(k_backlog_key)) {
            add({"SITE-NOT-COPIED", Severity::warning, object,
                 fmt::format("no copy of {}: older than its link, or sent through the default exchange",
                             base::counted(*queue.uncopied(), "message")),
                 fmt::format(
                     "wait for its consumers, add --accept {5}, or: rmqha --context {0} --vhost {1} queue copy {2} {3} "
                     "--to-context {4} --to-vhost {1} --accept plugin-queue",
                     base::shell_word(m_status.active.name), base::shell_word(queue.vhost),
                     base::shell_word(queue.name), base::shell_word(copy_queue(queue.name)),
                     base::shell_word(m_status.standby.name), k_backlog_key)});
        }
        if (queue.repeated() > m_limits.repeats_max) {
            auto const why = m_status.why_kept(queue);
            add({"SITE-REPEATS", Severity::warning, object,
                 fmt::format("a disaster would repeat about {}{}{}", base::counted(*queue.repeated(), "message"),
                             why.empty() ? "" : ": ", why),
                 "see TRIMMING in rmqha-site(1)"});
        }
    }

    void judge_link(QueueStatus const& queue, health::Object const& object)
    {
        if (queue.link && !queue.link->is_running()) {
            auto const& link = *queue.link;
            add({"SITE-LINK-DOWN", Severity::critical, object,
                 link.error.empty() ? "its link is " + link.status : "its link is down: " + link.error,
                 link.refuses_size()
                     ? fmt::format("raise max_message_size in rabbitmq.conf at {}; the link reconnects by itself",
                                   m_status.standby.name)
                 : queue.is_set_up
                     ? size_advice() +
                           "check that the standby's nodes reach the active site; the link reconnects by itself"
                     : command("rmqha site setup")});
        } else if (queue.probe == ProbeResult::missing) {
            bool const is_queued = queue.buffered > 0U;
            add({"SITE-PROBE", is_queued ? Severity::warning : Severity::critical, object,
                 is_queued ? "a probe did not get through its buffer in time"
                           : "its link is running, but a probe did not arrive",
                 queue.is_set_up ? line_remedy() : command("rmqha site setup")});
        } else if (queue.probe == ProbeResult::not_sent) {
            add({"SITE-NOT-CHECKED", Severity::unknown, object,
                 "no probe was sent" + (m_status.probe_failure.empty() ? "" : ": " + m_status.probe_failure), ""});
        }
    }

    Status const& m_status;
    StatusLimits const& m_limits;
    std::vector<health::Finding> m_findings;
};

} // namespace

std::vector<health::Finding> findings_of(Status const& status, StatusLimits const& limits)
{
    return Judge(status, limits).findings();
}

std::vector<health::Finding> uncopied_findings(Status status, StatusLimits const& limits)
{
    std::erase_if(status.queues,
                  [](QueueStatus const& queue) { return !queue.is_lasting || queue.without_copy() == 0U; });
    for (auto& queue : status.queues) {
        queue.probe = ProbeResult::passed;
    }
    auto findings = findings_of(status, limits);
    std::erase_if(findings, [](health::Finding const& one) {
        return one.code != "SITE-UNCOVERED" && one.code != "SITE-NOT-COPIED" && one.code != "SITE-NOT-CHECKED" &&
               one.code != "SITE-DOWN";
    });
    return findings;
}

} // namespace rmqha::site
