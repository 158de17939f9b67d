#include "site/drain.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "site/copy_headers.hpp"
#include "site/fence.hpp"
#include "site/receipts.hpp"
#include "topology/message_count.hpp"
#include "transfer/forwarder.hpp"
#include "transfer/move.hpp"
#include "transfer/scan.hpp"

#include <algorithm>
#include <limits>

namespace rmqha::site {
namespace {

constexpr auto k_poll_interval = std::chrono::milliseconds(500);

struct Remainder {
    std::uint64_t messages = 0;
    std::uint64_t withheld = 0;  ///< of those
    std::vector<Place> places{}; ///< not known to be empty
    bool is_current = true;      ///< else a tick old

    base::Error error() const
    {
        auto const& first = places.front();
        if (messages > 0 && messages == withheld) {
            return {base::ExitCode::partial,
                    fmt::format("{} still has {}, such as in {}", first.site->title(),
                                transfer::withheld_text(withheld), queue_title(first.vhost, first.queue)),
                    fmt::format("Run the same command again when they are ready, or leave them there with --accept {}.",
                                transfer::Scan::k_unreadable_key)};
        }
        return {base::ExitCode::partial,
                fmt::format("{}: {} {}", first.site->title(), queue_title(first.vhost, first.queue),
                            messages > 0 ? "is not empty" : "does not report its length"),
                base::advice("`{}` shows its state, and who consumes from it.", base::command("rmqha queue status"))};
    }
};

enum class Withheld { counted, left };

Remainder remainder_of(std::vector<Place> const& places, Withheld withheld = Withheld::counted)
{
    Remainder remainder;
    std::map<std::pair<Site*, std::string>, Readings> vhosts;
    for (auto const& place : places) {
        auto const [vhost, is_new] = vhosts.try_emplace({place.site, place.vhost});
        if (is_new) {
            vhost->second = get_readings(*place.site, place.vhost);
        }
        auto const reading = vhost->second.find(place.queue);
        if (reading == vhost->second.end()) {
            if (place.site->queue_state(place.vhost, place.queue)) {
                remainder.places.push_back(place);
            }
            continue;
        }
        remainder.is_current = remainder.is_current && reading->second.is_current;
        if (reading->second.total > (withheld == Withheld::left ? reading->second.withheld() : 0)) {
            remainder.messages += reading->second.total;
            remainder.withheld += reading->second.withheld();
            remainder.places.push_back(place);
        }
    }
    return remainder;
}

/// Tells from polls when queues are empty, and when they no longer shrink.
class Countdown {
public:
    explicit Countdown(base::Clock const& clock) : m_clock(clock), m_shrunk(clock.now()), m_busy(clock.now()) {}

    void saw_work() { m_busy = m_clock.now(); }

    /// A quorum queue may have taken messages in since its last tick.
    bool has_been_quiet() const { return m_clock.now() - m_busy > topology::k_tick_time; }

    bool is_stalled(std::uint64_t messages)
    {
        constexpr auto k_timeout = std::chrono::seconds(75); // RabbitMQ 4.3 waits 60 s for the consumers of a dead node
        if (messages > 0 && messages < m_least) {
            m_least = messages;
            m_shrunk = m_clock.now();
        }
        return m_clock.now() - m_shrunk > k_timeout;
    }

private:
    base::Clock const& m_clock;
    std::uint64_t m_least = std::numeric_limits<std::uint64_t>::max();
    base::TimePoint m_shrunk;
    base::TimePoint m_busy;
};

} // namespace

std::vector<Route> routes_between(std::vector<QueueCoverage> const& queues)
{
    std::vector<Route> routes;
    for (auto const& queue : queues) {
        if (queue.movable) {
            routes.push_back({queue.vhost, queue.name, queue.name});
        }
    }
    return routes;
}

std::vector<Route> routes_of_copies(SiteFacts const& site)
{
    std::vector<Route> routes;
    for (auto const& [name, vhost] : site.vhosts) {
        for (auto const& queue : vhost.model->topology().queues) {
            if (auto const original = original_queue(queue.name); !original.empty()) {
                bool const is_deleted = vhost.model->queue(original) == nullptr;
                routes.push_back({.vhost = name,
                                  .from = queue.name,
                                  .to = is_deleted ? unrouted_queue(original) : original,
                                  .declares_target = is_deleted});
            }
        }
    }
    return routes;
}

Drain::Drain(Site& source, Site& target, std::set<std::string> accepted)
    : m_source(source), m_target(target), m_accepted(std::move(accepted))
{
}

void Drain::keep_intact()
{
    m_keeps_intact = true;
    m_accepted.insert("delay-queue");
}

void Drain::move(Route const& route)
{
    auto& console = m_source.session().console;
    if (route.declares_target) {
        m_target.declare_quorum_queue(route.vhost, route.to);
    }
    auto const original = original_queue(route.from);
    ReceiptWriter receipts(m_target, route.vhost);
    std::function<void(amqp::Delivery const&)> observe;
    if (original == route.to && has_receipts(m_target, route.vhost)) {
        observe = [&](amqp::Delivery const& delivery) {
            receipts.add(receipt_of(original, delivery.routing_key, delivery));
        };
    }
    transfer::Move move(m_source.session(route.vhost), m_target.session(route.vhost),
                        {.from = route.from,
                         .to = route.to,
                         .accepted = m_accepted,
                         .compared = true,
                         .selection = route.selection,
                         .keys = is_site_local(route.to) ? transfer::Keys::kept : transfer::Keys::as_needed,
                         .keeps_intact = m_keeps_intact,
                         .edit_properties = original.empty() ? nullptr : original_properties,
                         .observe = observe});
    move.run([&](messaging::Ledger const& ledger, std::size_t /*in_flight*/, std::string const& /*node*/,
                 std::optional<std::uint64_t> /*total*/) {
        console.progress(fmt::format("{}: {} of {}", route.to, base::format_count(ledger.confirmed),
                                     base::format_count(move.messages())));
    });
    receipts.flush();
    auto const& report = move.report();
    m_moved += report.tally.done;
    if (report.alterations.user_id > 0 && !m_accepted.contains(transfer::k_user_id_key) &&
        !std::exchange(m_warned_of_user_ids, true)) {
        console.warn_incomplete(
            fmt::format("messages lose their user-id, because \"{}\" lacks the tag impersonator", m_target.user()));
    }
    if (report.dropped.messages > 0) {
        throw base::Error(base::ExitCode::partial, "it has dropped messages", "Put them back as shown above.");
    }
    if (report.tally.ending == transfer::Ending::target_full) {
        throw base::Error(
            base::ExitCode::partial, fmt::format("queue \"{}\" at {} is full", route.to, m_target.title()),
            "Start its consumers, or raise its limit. Unless it rejects publishes, --accept "
            "max-length,max-length-bytes makes room by dropping the messages that it holds now, which may be newer.");
    }
    if (report.tally.failed > 0 && !report.hazard_key.empty()) {
        m_halted.try_emplace({route.vhost, route.from}, base::ExitCode::partial,
                             fmt::format("messages are left in {} at {}: {}", queue_title(route.vhost, route.from),
                                         m_source.title(), report.hazard_text),
                             fmt::format("To move them all the same, add --accept {}.", report.hazard_key));
    } else if (report.tally.failed > 0) {
        throw base::Error(base::ExitCode::partial, report.tally.first_failure,
                          transfer::size_remedy(report.tally.first_failure));
    }
}

Drain::Pass Drain::pass(std::vector<Route> const& routes)
{
    Pass result;
    bool closed_trimmers = false;
    for (auto const& route : routes) {
        if (m_halted.contains({route.vhost, route.from})) {
            continue;
        }
        try {
            auto const read = [&] {
                return m_source.queue_state(route.vhost, route.from).value_or(amqp::QueueState{});
            };
            auto state = read();
            // Consumers are no obstacle: a quorum queue also lists those of a dead node, whose messages it has taken
            // back.
            if (state.consumers > 0 && !original_queue(route.from).empty() && !std::exchange(closed_trimmers, true)) {
                close_trimmers(m_source);
                state = read();
            }
            result.found += state.messages;
            if (state.messages > 0) {
                move(route);
            }
        } catch (base::Error const& error) { // one queue does not hold up the others
            if (is_site_failure(error)) {
                throw;
            }
            result.obstacle =
                base::Error(base::ExitCode::partial,
                            fmt::format("messages are left in {} at {}: {}", queue_title(route.vhost, route.from),
                                        m_source.title(), error.what()),
                            error.hint());
        }
    }
    return result;
}

void Drain::start(std::vector<Route> const& routes)
{
    constexpr int k_passes = 3; // for dead letters, and for what consumers had held
    for (int i = 0; i < k_passes; ++i) {
        if (auto const result = pass(routes); result.found == 0 && !result.obstacle) {
            return;
        }
    }
}

void Drain::finish(std::vector<Route> const& routes)
{
    std::vector<Place> places;
    places.reserve(routes.size());
    for (auto const& route : routes) {
        places.push_back({&m_source, route.vhost, route.from});
    }
    for (Countdown countdown(m_source.session().clock);; pause(m_source.session(), k_poll_interval)) {
        bool const was_quiet = countdown.has_been_quiet();
        std::erase_if(places, [&](Place const& one) { return m_halted.contains({one.vhost, one.queue}); });
        auto const remainder = remainder_of(
            places, m_accepted.contains(transfer::Scan::k_unreadable_key) ? Withheld::left : Withheld::counted);
        auto const result = pass(routes);
        if (result.found > 0 || result.obstacle) {
            countdown.saw_work();
        } else if (remainder.places.empty() && (remainder.is_current || was_quiet)) {
            if (!m_halted.empty()) {
                throw base::Error(m_halted.begin()->second);
            }
            return;
        }
        if (countdown.is_stalled(result.found)) {
            throw result.obstacle ? base::Error(*result.obstacle)
            : result.found == 0 && !remainder.places.empty()
                ? remainder.error()
                : base::Error(base::ExitCode::partial, "messages keep arriving at " + m_source.title(),
                              "Stop the publishers at the old site.");
        }
    }
}

void await_empty(std::vector<Place> const& places, Emptying emptying)
{
    if (places.empty()) {
        return;
    }
    auto& session = places.front().site->session();
    auto open = places;
    bool has_withheld = false;
    for (Countdown countdown(session.clock);; pause(session, k_poll_interval)) {
        for (auto const& [site, vhost, queue] : open) {
            if (has_withheld || site->ready_in(vhost, queue) > 0) {
                countdown.saw_work();
                if (emptying == Emptying::purge) {
                    site->send({.method = "DELETE",
                                .path = management::queue_path(vhost, queue) + "/contents",
                                .repeatable = true},
                               queue_title(vhost, queue));
                }
            }
        }
        bool const was_quiet = countdown.has_been_quiet();
        auto const remainder =
            remainder_of(places, emptying == Emptying::wait_but_for_withheld ? Withheld::left : Withheld::counted);
        has_withheld = remainder.withheld > 0 && emptying == Emptying::purge;
        if (remainder.places.empty() && was_quiet) {
            return;
        }
        if (countdown.is_stalled(remainder.messages) && !remainder.places.empty()) {
            throw remainder.error();
        }
        open = remainder.places;
    }
}

} // namespace rmqha::site
