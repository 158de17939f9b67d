#include "failover/service.hpp"

#include "alerts/alerts.hpp"
#include "alerts/notices.hpp"
#include "base/file.hpp"
#include "base/process.hpp"
#include "base/random.hpp"
#include "base/stop.hpp"
#include "client/connector.hpp"
#include "failover/leadership.hpp"
#include "failover/memory.hpp"
#include "health/report.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <memory>
#include <type_traits>

namespace rmqha::failover {

using namespace std::chrono_literals;

namespace {

/// Of a look that asks for queues, too: nodes have half of it.
base::milliseconds time_with_queues(ServiceOptions const& options)
{
    return std::clamp<base::milliseconds>(5 * options.interval, 5s, 10s);
}

/// That a node is down.
base::milliseconds time_to_see(ServiceOptions const& options)
{
    return options.interval * options.controller.watch.down_after;
}

std::unique_ptr<client::Connector> make_leader_connector(session::Session& session)
{
    auto const settings = settings_to_join(session.settings());
    return std::make_unique<client::Connector>(
        settings, client::Connector::World{.dial = client::make_dial(settings, session.credentials(), "failover run"),
                                           .clock = session.clock,
                                           .stop = session.stop});
}

/// Alerts of nodes, told by whoever leads; while nobody can, by everyone, until what each told is over: Alertmanager
/// takes equal ones for one.
class Alerts {
public:
    Alerts(session::Session& session, alerts::Receivers const& options) : m_session(session), m_options(options) {}

    void tell(health::Snapshot const& snapshot)
    {
        if (m_options.alertmanagers.empty() && m_options.commands.empty()) {
            return;
        }
        auto report = health::make_report(snapshot, health::chosen_checks({"nodes", "partitions", "alarms"}),
                                          health::rules_of(m_session.settings()));
        report.context = cluster_label(m_session.settings());
        auto const why = why_not_reached(snapshot);
        alerts::compare(m_counted, report, !why);
        report.untold = std::move(m_notices);
        alerts::add_notices(report, m_options.commands);
        for (auto const& problem :
             alerts::tell(m_session, m_options, report, m_session.clock.now() + time_for(m_options))) {
            m_session.console.warn(problem.evidence);
        }
        m_notices = std::move(report.untold);
    }

    /// Whether something was told that has not been told to be over.
    bool open() const { return !m_counted.empty() || !m_notices.empty(); }

private:
    session::Session& m_session;
    alerts::Receivers const& m_options;
    alerts::CountedFindings m_counted;
    std::vector<health::Notice> m_notices; ///< commands have not taken them yet
};

class Run {
public:
    Run(session::Session& session, ServiceOptions const& options)
        : m_session(session),
          m_options(options),
          m_memory_file(Memory::path_for(session.settings().nodes)),
          m_memory(options.once || options.alone ? Memory::load(m_memory_file) : Memory{}),
          m_snapshots(session, {.cluster = false, .queues = false}),
          m_with_queues(session, {.queues = true}),
          m_actor(session, options.acts),
          m_alerts(session, options.alerts)
    {
        if (!options.once) {
            m_memory.forget_looks();
        }
        m_actor.take_over(m_memory.nodes);
        if (options.alone || options.acts.dry_run) {
            m_ledger = std::make_unique<SoleLedger>(m_memory.token, [this] { keep(); });
        } else {
            m_connector = make_leader_connector(session);
            auto shared = std::make_unique<Leadership>(*m_connector, session.clock, session.stop,
                                                       base::this_process() + " " + base::random_name(),
                                                       make_token_poster(session), times_for(time_to_see(options)));
            m_leadership = shared.get();
            m_ledger = std::move(shared);
        }
        auto controlling = options.controller;
        controlling.wait_for_replicas = !options.no_wait_for_replicas;
        controlling.rebalance = !options.no_rebalance;
        controlling.tell_lead = !options.once; // cron would mail it each time
        auto acts = m_actor.acts();
        acts.hook = [this, hook = acts.hook](auto const& node, auto stage) {
            while_leading([&] { hook(node, stage); });
        };
        acts.rebalance = [this, rebalance = acts.rebalance] { while_leading(rebalance); };
        m_controller.emplace(controlling, *m_ledger, std::move(acts), m_memory.nodes);
    }

    [[noreturn]] void run()
    {
        m_actor.look_at_balancers();
        for (;;) {
            auto const next = m_session.clock.now() + m_options.interval;
            look();
            attend(next);
        }
    }

    bool once()
    {
        look_as_leader();
        if (m_controller->has_undone()) { // the next call would take it for done
            look_as_leader();
        }
        remember();
        bool const well = std::ranges::all_of(m_controller->nodes(), [](auto const& node) {
            return node.standing == Standing::up && node.state == health::NodeState::running;
        });
        return well;
    }

private:
    /// Does what takes long, and keeps the lead meanwhile: who is not heard from loses it.
    template <typename Work>
    std::invoke_result_t<Work const&> while_leading(Work const& work)
    {
        auto done = std::async(std::launch::async, work);
        while (m_leadership != nullptr && m_leadership->leading() && done.wait_for(0s) != std::future_status::ready) {
            m_leadership->attend(m_session.clock.now() + 20ms);
        }
        return done.get();
    }

    /// If nobody else leads.
    void look_as_leader()
    {
        constexpr auto k_lead_time = 10s; // to join, and to be given the token
        auto const until = m_session.clock.now() + k_lead_time;
        while (m_leadership != nullptr && !m_leadership->leading() && m_session.clock.now() < until) {
            m_leadership->attend(until);
        }
        look();
    }

    void remember()
    {
        if (m_options.acts.dry_run) {
            return;
        }
        m_memory.nodes = m_controller->nodes();
        if (m_options.alone) {
            m_memory.token = m_ledger->token();
        }
        m_memory.save(m_memory_file);
    }

    /// What is about to be done, so that it is not done again after a restart. It is done all the same on a full disk.
    void keep()
    {
        try {
            remember();
        } catch (base::Error const& error) {
            m_session.console.warn(error.what());
        }
    }

    void look()
    {
        bool const queues = m_controller->wants_queues();
        auto& snapshots = queues ? m_with_queues : m_snapshots;
        auto const time = queues ? time_with_queues(m_options) : login_time(m_options.interval);
        auto const snapshot = while_leading([&] { return snapshots.take(m_session.clock.now() + time); });
        if (m_leadership != nullptr) { // what came meanwhile: above all that the lead is lost
            m_leadership->attend(m_session.clock.now());
        }
        m_controller->tick(snapshot);
        m_actor.look_at_login(snapshot);
        bool const nobody_leads = !m_ledger->problem().empty() || m_controller->holding();
        if (!m_options.acts.dry_run && (m_ledger->leading() || nobody_leads || m_alerts.open())) {
            m_alerts.tell(snapshot);
        }
    }

    void attend(base::TimePoint until)
    {
        if (m_leadership == nullptr) {
            m_session.clock.sleep_until(until, m_session.stop);
            return;
        }
        while (m_session.clock.now() < until) {
            bool const led = m_leadership->leading();
            m_leadership->attend(until);
            if (!led && m_leadership->leading()) {
                return; // what is to be done should not wait
            }
        }
    }

    session::Session& m_session;
    ServiceOptions const& m_options;
    std::filesystem::path const m_memory_file;
    Memory m_memory;
    health::Snapshots m_snapshots;
    health::Snapshots m_with_queues;
    Actor m_actor;
    Alerts m_alerts;
    std::unique_ptr<client::Connector> m_connector;
    std::unique_ptr<Ledger> m_ledger;
    Leadership* m_leadership = nullptr; ///< the ledger, when there may be others
    std::optional<Controller> m_controller;
};

} // namespace

void run_service(session::Session& session, ServiceOptions const& options)
{
    Run(session, options).run();
}

bool look_once(session::Session& session, ServiceOptions const& options)
{
    return Run(session, options).once();
}

} // namespace rmqha::failover
