#include "workload/contents.hpp"

#include "topology/counter.hpp"

namespace rmqha::workload {
namespace {

/// The target's cluster, for work that has to be finished whatever has ended the load.
class ClosingSession final : public session::Session {
public:
    ClosingSession(Session& outer, Target const& target, base::Stop& never)
        : Session(outer.console, never, outer.clock, outer.network), m_outer(outer), m_target(target)
    {
    }

    config::Settings const& settings() override { return m_target.settings; }
    config::Configuration& configuration() override { return m_outer.configuration(); }
    base::Credentials const& credentials() override { return m_target.credentials; }
    base::TimePoint deadline(base::milliseconds default_time) override
    {
        return default_time == base::milliseconds::max() ? base::k_never : clock.now() + default_time;
    }

private:
    Session& m_outer;
    Target const& m_target;
};

} // namespace

bench::QueueContents count_contents(session::Session& session, Target const& target, std::string const& queue)
{
    base::Stop never;
    ClosingSession closing(session, target, never);
    topology::Counter counter(closing, std::chrono::seconds(10));
    auto const& vhost = target.settings.vhost;
    auto const since = session.clock.now();
    auto count = counter.count(vhost, queue);
    // A new leader reports an empty queue until its first tick, which Counter takes for the truth if nobody consumes.
    if (count.is_ticked && count.problem.empty()) {
        session.clock.sleep_until(since + topology::k_tick_time, never);
        count = counter.count(vhost, queue, {.wait = topology::CountOptions::Wait::for_exact, .since = since});
    }
    return {.ready = count.ready.number, .total = count.total.exact ? count.total.number : std::nullopt};
}

} // namespace rmqha::workload
