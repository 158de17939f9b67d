#include "drill/round.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::drill {

using namespace std::chrono_literals;

namespace {

constexpr auto k_look = 50ms;        // how often publishers are looked at
constexpr auto k_warm_up = 1min;     // for all publishers to get through before anything is broken
constexpr auto k_last_fates = 2min;  // for what is under way at the end
constexpr std::uint64_t k_warm = 20; // messages of each publisher

class Round {
public:
    Round(Fault& fault, Connect const& connect, RoundOptions const& options, RoundObserver const& observer,
          base::Clock& clock, base::Stop const& stop)
        : m_fault(fault),
          m_options(options),
          m_observer(observer),
          m_clock(clock),
          m_stop(stop),
          m_load(connect, options.load)
    {
    }
    Round(Round const&) = delete;
    Round& operator=(Round const&) = delete;
    ~Round()
    {
        try {
            mend();
        } catch (base::Error const& error) {
            m_observer.note(fmt::format("could not repair the cluster: {}", error.what()));
        }
    }

    RoundResult run()
    {
        if (!m_options.late_consumers) {
            m_load.begin_consuming();
        }
        warm_up();
        m_observer.before_fault();
        m_leader = m_observer.leader ? m_observer.leader() : "";
        m_broken = true;
        m_observer.broken(true);
        m_result.phases.broken = m_clock.now();
        m_fault.begin();
        m_result.went_on = await_others();
        m_result.phases.mending = m_clock.now();
        mend();
        m_result.phases.whole = m_clock.now();
        if (m_options.late_consumers) {
            m_load.begin_consuming();
        }
        until_past(soon(), m_clock.now() + m_options.patience, "recovering");
        return account();
    }

    /// That the cluster is still broken counts for more than the interruption.
    void mend_interrupted()
    {
        if (m_broken) {
            m_observer.note("repairing the cluster; a second interrupt leaves it broken");
        }
        mend();
    }

private:
    void mend()
    {
        if (m_broken) {
            m_observer.progress("repairing; one interrupt waits for the repair, a second one aborts it");
            m_fault.mend();
            m_observer.broken(false);
            m_broken = false;
        }
    }

    /// Until each publisher gets through. An alarm that the round before has left may pass meanwhile.
    void warm_up()
    {
        m_warm = until_past(std::vector<std::uint64_t>(m_load.publishers(), k_warm), m_clock.now() + k_warm_up,
                            "warming up");
        if (m_warm) {
            return;
        }
        bool blocked = false;
        for (std::size_t i = 0; i < m_load.publishers(); ++i) {
            blocked = blocked || m_load.blocked(i);
        }
        throw base::Error(base::ExitCode::timeout,
                          blocked ? "an alarm blocks publishers, though no fault has been injected yet"
                                  : "some publishers cannot publish, though no fault has been injected yet",
                          "Check whether the cluster is healthy: " + base::command("rmqha monitor status"));
    }

    /// Throws Interrupted, and Error(timeout) at the deadline.
    void sleep_until(base::TimePoint until)
    {
        m_clock.sleep_until(std::min(until, m_options.deadline), m_stop);
        if (m_clock.now() >= m_options.deadline) {
            throw base::Error(base::ExitCode::timeout, "the deadline passed before the round ended",
                              "Allow more time with --deadline.");
        }
    }

    /// Every publisher further than now, by more than what was confirmed already and only not told yet.
    std::vector<std::uint64_t> soon()
    {
        constexpr auto k_told_late = 300ms;
        sleep_until(m_clock.now() + k_told_late);
        std::vector<std::uint64_t> marks;
        for (std::size_t i = 0; i < m_load.publishers(); ++i) {
            marks.push_back(m_load.done(i));
        }
        return marks;
    }

    /// Whether a publisher need not be waited for: it is past its mark or, after the warm-up, blocked or at its end.
    bool is_past(std::size_t publisher, std::uint64_t mark) const
    {
        bool const further = m_load.done(publisher) > mark;
        bool const blocked = m_load.blocked(publisher);
        return m_warm ? further || blocked || m_load.ended(publisher) : further && !blocked;
    }

    /// Until none is waited for any more. False at the deadline.
    bool until_past(std::vector<std::uint64_t> const& marks, base::TimePoint deadline, char const* what)
    {
        for (;;) {
            std::size_t waiting = 0;
            std::uint64_t done = 0;
            for (std::size_t i = 0; i < marks.size(); ++i) {
                waiting += is_past(i, marks[i]) ? 0U : 1U;
                done += m_load.done(i);
            }
            m_observer.progress(fmt::format("{}: {} confirmed, {} received, {} of {} publishers waiting", what,
                                            base::format_count(done), base::format_count(m_load.received()), waiting,
                                            marks.size()));
            look_for_leader();
            if (waiting == 0 || m_clock.now() >= deadline) {
                return waiting == 0;
            }
            sleep_until(m_clock.now() + k_look);
        }
    }

    void look_for_leader()
    {
        if (m_leader.empty() || m_result.leader_moved) {
            return;
        }
        auto const leader = m_observer.leader();
        if (!leader.empty() && leader != m_leader) {
            m_result.leader_moved = m_clock.now() - m_result.phases.broken;
        }
    }

    bool await_others()
    {
        auto const broken = m_result.phases.broken;
        bool const went_on = until_past(soon(), broken + m_options.patience, "broken");
        while (m_clock.now() < broken + m_options.hold) {
            look_for_leader();
            sleep_until(std::min(m_clock.now() + k_look, broken + m_options.hold));
        }
        return went_on;
    }

    /// A queue may take its messages for delivered while the consumer that should have them waits in vain. They come
    /// back when that consumer leaves, or when the broker gives up on its node.
    Account closing_account()
    {
        auto const deadline = m_clock.now() + m_options.patience;
        for (bool is_first = true;; is_first = false) {
            m_observer.progress("waiting for the last messages");
            m_load.await_arrivals(m_options.idle, m_clock, m_stop);
            m_load.finish_consuming();
            auto account = m_load.account();
            if (account.lost > 0) {
                m_observer.progress("counting the messages that are left");
                apply_closing_count(account, m_observer.contents());
            }
            if (account.left + account.unknown == 0 || (!is_first && m_clock.now() + m_options.idle >= deadline)) {
                return account;
            }
            m_load.begin_consuming();
        }
    }

    RoundResult account()
    {
        m_observer.progress("waiting for the last confirms");
        m_load.finish_publishing(m_clock.now() + k_last_fates);
        m_result.account = closing_account();
        m_result.publishers = m_load.traces();
        for (auto const& trace : m_result.publishers) {
            m_result.outages.push_back(outage_of(trace, m_result.phases));
        }
        m_result.consumers = m_load.consumed();
        if (m_result.leader_moved && m_options.load.publish.confirms) {
            m_result.leader_moved = election_time(*m_result.leader_moved, m_result.outages);
        }
        return std::move(m_result);
    }

    Fault& m_fault;
    RoundOptions const& m_options;
    RoundObserver const& m_observer;
    base::Clock& m_clock;
    base::Stop const& m_stop;
    std::string m_leader; ///< before the fault
    bool m_warm = false;  ///< every publisher has got through
    bool m_broken = false;
    RoundResult m_result;
    Load m_load;
};

} // namespace

RoundResult run_round(Fault& fault, Connect const& connect, RoundOptions const& options, RoundObserver const& observer,
                      base::Clock& clock, base::Stop const& stop)
{
    Round round(fault, connect, options, observer, clock, stop);
    try {
        return round.run();
    } catch (base::Interrupted const&) {
        round.mend_interrupted();
        throw;
    }
}

} // namespace rmqha::drill
