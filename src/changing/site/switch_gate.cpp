#include "site/switch_gate.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "release/features.hpp"
#include "site/cautions.hpp"
#include "site/fence.hpp"
#include "site/plan.hpp"
#include "topology/counter.hpp"
#include "topology/dead_letters.hpp"
#include "transfer/forwarder.hpp"
#include "transfer/scan.hpp"

namespace rmqha::site {
namespace {

void check_plugins(Site& site, Plan const& plan, Procedure& procedure)
{
    if (auto const retained = retained_messages(plan); !retained.empty()) {
        procedure.obstacles.push_back({k_retained_key,
                                       fmt::format("{} stay at {}", first_and_more(retained), site.title()),
                                       "Publish them again at the new site."});
    }
    auto delayed = topology::Counter(site.session()).count_delayed(std::nullopt);
    if (!delayed) {
        base::fail(base::ExitCode::unavailable, "{}: cannot list its exchanges", site.title());
    }
    std::erase_if(*delayed, [&](auto const& one) { return !plan.record.vhosts.contains(one.vhost); });
    if (auto const total = topology::total_of(*delayed); !total.is_zero()) {
        procedure.obstacles.push_back({"delayed-messages",
                                       fmt::format("{} would stay at {}", topology::delayed_text(total), site.title()),
                                       "Switch when they have been delivered."});
    }
}

[[noreturn]] void refuse(std::string const& reason, base::Advice const& hint)
{
    throw base::Error(base::ExitCode::no, reason, hint);
}

void require_no_alarm(Site& site)
{
    if (!site.api().get(management::path::k_alarms, management::read_alarms, site.title()).empty()) {
        refuse(site.title() + " has a memory or disk alarm",
               base::advice("It would block publishers. See `{}`.", base::command("rmqha monitor status")));
    }
}

/// The switch waits for messages that are due soon.
void require_due(Handover const& handover, QueueCoverage const& queue, std::uint64_t withheld,
                 Statistics const& statistics)
{
    constexpr auto k_soon = std::chrono::minutes(1);
    auto const soon =
        std::chrono::floor<base::milliseconds>(handover.from.session().clock.wall() + k_soon).time_since_epoch();
    if (!handover.options.accepted.contains(transfer::Scan::k_unreadable_key) &&
        statistics.last_due > static_cast<std::uint64_t>(soon.count())) {
        refuse(fmt::format("{} has {}, and not all are due within a minute", queue_title(queue.vhost, queue.name),
                           base::counted(withheld, "scheduled or delayed message")),
               fmt::format("They cannot be moved before they are due. To leave them at {}, add --accept {}.",
                           handover.from.title(), transfer::Scan::k_unreadable_key));
    }
}

/// Returns how many messages are to be moved.
std::uint64_t check_queues(Handover const& handover, Plan const& plan)
{
    for (auto const* const site : {&plan.active, &plan.standby}) {
        for (auto const& [name, vhost] : site->vhosts) {
            for (auto const& queue : vhost.model->topology().queues) {
                if (outlives_clients(queue) && queue.type != "stream" && !vhost.readings.contains(queue.name)) {
                    refuse(fmt::format("site \"{}\": {} is not running", site->name, queue_title(name, queue.name)),
                           base::advice("See `{}`.", base::command("rmqha monitor status")));
                }
            }
        }
    }
    std::uint64_t messages = 0;
    std::map<std::string, std::map<std::string, Statistics>> statistics; // by vhost
    for (auto const& queue : queues_to_move(plan.active, plan.standby, plan.record)) {
        auto const& readings = plan.active.vhosts.at(queue.vhost).readings;
        auto const total = total_of(readings, queue.name);
        std::string const key(to_string(queue.gap));
        if (queue.movable) {
            messages += total.value_or(0);
            if (auto const withheld = total ? readings.at(queue.name).withheld() : 0; withheld > 0) {
                if (!statistics.contains(queue.vhost)) {
                    statistics[queue.vhost] = get_statistics(handover.from, queue.vhost);
                }
                require_due(handover, queue, withheld, statistics[queue.vhost][queue.name]);
            }
        } else if (strands_messages(queue, total) && !handover.options.accepted.contains(key)) {
            refuse(
                fmt::format("the messages of {} cannot be moved: {}", queue_title(queue.vhost, queue.name), queue.note),
                fmt::format("To switch without the messages of such queues, add --accept {}.", key));
        }
    }
    return messages;
}

/// A link that a message stops is "running" for a moment after each restart. That message could not be moved either.
void check_links(Handover const& handover, Plan const& plan, Procedure& procedure)
{
    auto& session = handover.pair.session();
    bool const has_backlog =
        std::ranges::any_of(buffers_of(handover.from, plan.active, plan.standby), [&](Place const& buffer) {
            return total_of(plan.active.vhosts.at(buffer.vhost).readings, buffer.queue) != 0U ||
                   handover.from.ready_in(buffer.vhost, buffer.queue) > 0;
        });
    auto const end = session.clock.now() + std::chrono::seconds(10);
    std::optional<topology::Obstacle> broken;
    for (auto since = session.clock.now(); session.clock.now() < end; pause(session, std::chrono::milliseconds(200))) {
        auto links = get_links(handover.to, plan.record.active).value_or(std::map<QueueKey, LinkState>{});
        auto const down = std::ranges::find_if(plan.queues, [&](QueueCoverage const& queue) {
            return queue.is_covered() && !links[{queue.vhost, link_name(queue.name)}].is_running();
        });
        if (down != plan.queues.end()) {
            since = session.clock.now();
            if (auto const& link = links[{down->vhost, link_name(down->name)}]; !broken || !link.error.empty()) {
                broken = {k_broken_links_key,
                          fmt::format("{}: its link is {}", queue_title(down->vhost, down->name),
                                      link.error.empty() ? link.status : "down: " + link.error),
                          link.refuses_size()
                              ? fmt::format("Raise max_message_size at {}, or that message cannot be moved.",
                                            handover.to.title())
                              : "The same cause may stop the move, and the new site would have no copies."};
            }
        } else if ((!has_backlog && !broken) || session.clock.now() - since > std::chrono::seconds(3)) {
            return;
        }
    }
    if (broken) {
        procedure.obstacles.push_back(*broken);
    }
}

/// Reads the first messages, and gives them back. Not where that could cost them.
MessageTraits traits_in(Site& site, QueueKey const& queue)
{
    constexpr std::uint64_t k_most_read = 100'000;
    MessageTraits traits;
    if (site.ready_in(queue.first, queue.second) > 0) {
        transfer::Scan scan(site.session(queue.first),
                            {.queue = queue.second, .command = site.command(), .count = k_most_read});
        if (scan.obstacles().empty()) {
            scan.run({[&](transfer::MessageView const& message) { traits.add(message.properties()); }});
        }
    }
    return traits;
}

/// What a move would change in the messages of each queue. Their copies show it without disturbing any consumer, also
/// of messages that have just passed.
class Alterations {
public:
    Alterations(Handover const& handover, Plan const& plan, Procedure& procedure)
        : m_handover(handover),
          m_plan(plan),
          m_procedure(procedure),
          m_report(read_trim_report(handover.to, plan.record.epoch).value_or(TrimReport{})),
          m_keeps_user_ids(transfer::has_tag(handover.to.session(), "impersonator")),
          m_has_amqp10(release::has(plan.active.state.version, release::Feature::native_amqp10))
    {
    }

    /// Returns the longest delay that starts again.
    base::milliseconds check()
    {
        base::milliseconds longest{};
        for (auto const& vhost : m_plan.record.vhosts) {
            if (m_has_amqp10 && transfer::amqp10_connections(m_handover.from.session(vhost)) > 0U) {
                add_amqp10(fmt::format("vhost \"{}\" has AMQP 1.0 clients", vhost));
            }
        }
        for (auto const& queue : queues_to_move(m_plan.active, m_plan.standby, m_plan.record)) {
            if (queue.movable) {
                longest = std::max(longest, check(queue));
            }
        }
        return longest;
    }

private:
    base::milliseconds check(QueueCoverage const& queue)
    {
        auto const title = queue_title(queue.vhost, queue.name);
        auto const state = state_of(queue);
        bool const may_delay = queue.behavior.dead_letter_exchange && state.consumers == 0 && state.messages > 0;
        auto const traits =
            may_delay || !m_keeps_user_ids || m_has_amqp10 ? traits_of(queue, state.messages) : MessageTraits{};
        if (traits.has_user_id && !m_keeps_user_ids) {
            m_procedure.obstacles.push_back({transfer::k_user_id_key, title + ": its messages would lose their user-id",
                                             fmt::format(R"(To keep it, give user "{}" the tag impersonator at {}.)",
                                                         m_plan.standby.user, m_handover.to.title())});
        }
        if (traits.has_amqp10_marks && m_has_amqp10) {
            add_amqp10(title + " has messages from AMQP 1.0");
        }
        auto const limit = queue.behavior.message_ttl.transform([](auto ttl) { return base::milliseconds(ttl); });
        auto const delay = may_delay ? limit.value_or(traits.longest_ttl) : base::milliseconds{};
        if (delay > transfer::k_harmless_delay) {
            m_procedure.obstacles.push_back(
                {"delay-queue",
                 fmt::format("{}: the delay of its messages would start again, so they arrive up to {} late", title,
                             base::format_duration(delay)),
                 "Switch when it is empty."});
        }
        return delay;
    }

    /// Asking a queue over AMQP starts its x-expires again.
    amqp::QueueState state_of(QueueCoverage const& queue) const
    {
        auto const& readings = m_plan.active.vhosts.at(queue.vhost).readings;
        if (m_handover.options.is_preview && queue.behavior.expires && readings.contains(queue.name)) {
            auto const& reading = readings.at(queue.name);
            return {.name = queue.name,
                    .messages = static_cast<std::uint32_t>(reading.ready),
                    .consumers = reading.unacknowledged > 0 ? 1U : 0U};
        }
        return m_handover.from.queue_state(queue.vhost, queue.name).value_or(amqp::QueueState{});
    }

    MessageTraits traits_of(QueueCoverage const& queue, std::uint64_t ready) const
    {
        QueueKey const key{queue.vhost, queue.name};
        MessageTraits traits;
        std::uint64_t copies = 0;
        if (auto const state =
                queue.is_covered() ? m_handover.to.queue_state(queue.vhost, copy_queue(queue.name)) : std::nullopt) {
            copies = std::max<std::uint64_t>(
                state->messages,
                total_of(m_plan.standby.vhosts.at(queue.vhost).readings, copy_queue(queue.name)).value_or(0));
            traits = state->consumers == 0           ? traits_in(m_handover.to, {queue.vhost, copy_queue(queue.name)})
                     : m_report.traits.contains(key) ? m_report.traits.at(key)
                                                     : traits;
        }
        if (!m_handover.options.is_preview && ready > 0 &&
            (queue.gap != Gap::none || ready > copies || m_report.uncopied.contains(key))) {
            traits.add(traits_in(m_handover.from, key));
        }
        return traits;
    }

    void add_amqp10(std::string const& cause)
    {
        m_procedure.obstacles.push_back({transfer::k_amqp10_key,
                                         cause + ", and a move drops the fields that AMQP 0-9-1 does not have",
                                         "Stop those publishers, and let the consumers empty their queues first."});
    }

    Handover const& m_handover;
    Plan const& m_plan;
    Procedure& m_procedure;
    TrimReport m_report;
    bool m_keeps_user_ids;
    bool m_has_amqp10;
};

} // namespace

std::vector<QueueCoverage> queues_to_move(SiteFacts const& from, SiteFacts const& to, Record const& record)
{
    auto queues = coverage_of(from, record);
    for (auto& queue : queues) {
        queue.movable = queue.movable && (queue.is_durable || takes_non_durable_queues(to));
    }
    return queues;
}

void check_readiness(Handover const& handover, Procedure& procedure)
{
    auto& pair = handover.pair;
    auto const& record = pair.record();
    auto const& accepted = handover.options.accepted;
    auto const plan = plan_of(record, inspect_all(handover.from, record), inspect_all(handover.to, record));
    if (!plan.drift.empty()) {
        refuse("the sites have drifted apart: " + first_and_more(plan.drift),
               base::advice("Run `{}` first.", pair.command("rmqha site setup")));
    }
    if (auto const unbound = read_unbound(handover.to, record.epoch); !unbound.empty()) {
        auto const& [vhost, queue] = unbound.begin()->first;
        refuse(queue_title(vhost, queue) + ": its link may hold the only copies of some messages",
               base::advice("Run `{}` first.", pair.command("rmqha site setup")));
    }
    if (!plan.foreign_links.empty() && !accepted.contains(k_foreign_links_key)) {
        refuse("shovels and federation links are not moved: " + first_and_more(plan.foreign_links),
               fmt::format("Move them in the hooks, and add --accept {}.", k_foreign_links_key));
    }
    auto const scope = fence_scope(record, record.active, plan.active.user);
    auto const clients = get_clients(handover.from, scope).unfenceable;
    if (!clients.empty() && !accepted.contains(k_unfenced_key)) {
        refuse(
            fmt::format("{} has clients that cannot be fenced: {}", handover.from.title(),
                        first_and_more({clients.begin(), clients.end()})),
            fmt::format(
                "They use rmqha's own login, or get their permissions from LDAP or a token. Give them users of their "
                "own, or stop them with --fence-hook and add --accept {}.",
                k_unfenced_key));
    }
    require_no_alarm(handover.to);
    check_plugins(handover.from, plan, procedure);
    auto const messages = check_queues(handover, plan);
    if (!accepted.contains(k_broken_links_key)) {
        check_links(handover, plan, procedure);
    }
    auto const delay = Alterations(handover, plan, procedure).check();
    procedure.question =
        fmt::format("disconnect the clients of {}, and move about {} to {}{}", handover.from.title(),
                    base::counted(messages, "message"), handover.to.title(),
                    delay == base::milliseconds{}
                        ? ""
                        : fmt::format(", where delays of up to {} start again", base::format_duration(delay)));
    procedure.harms = harms_of_fence(handover.from, scope);
}

} // namespace rmqha::site
