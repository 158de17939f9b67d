#include "drill/random_faults.hpp"

#include "drill/remains.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::drill {

RandomFaults::RandomFaults(session::Session& session, Options options, std::unique_ptr<runner::Runner> runner)
    : m_session(session), m_options(std::move(options))
{
    if (!m_options.kinds.empty()) {
        m_target.emplace(session, m_targeting, std::move(runner));
        for (auto const kind : m_options.kinds) {
            m_target->harmless_nodes(kind);
        }
        m_thread = std::thread([this] { run(); });
    }
}

void RandomFaults::end()
{
    m_over.request();
    if (m_broken) {
        if (m_session.stop.requested()) {
            m_session.console.warn("repairing the cluster; a second interrupt leaves it broken");
        }
        m_session.console.progress("repairing the cluster; a second interrupt leaves it broken");
    }
    if (m_thread.joinable()) {
        m_thread.join();
    }
}

void RandomFaults::run()
{
    try {
        for (;;) {
            m_session.clock.sleep_until(m_session.clock.now() + m_options.every, m_over);
            break_one();
        }
    } catch (base::Interrupted const&) { // the load is over
    } catch (std::exception const& error) {
        m_broken = false;
        m_problem = error.what();
        auto const* const ours = dynamic_cast<base::Error const*>(&error);
        m_session.console.warn(base::advice("no more faults: {}{}", m_problem,
                                            ours == nullptr || ours->hint().empty() ? "" : ". " + ours->hint()));
    }
}

void RandomFaults::break_one()
{
    m_target->require_whole(m_over); // others break and stop nodes, too
    auto const& kinds = m_options.kinds;
    auto const kind = kinds.at(std::uniform_int_distribution<std::size_t>(0, kinds.size() - 1)(m_random));
    m_over.throw_if_requested(); // each look at the cluster may outlast the load
    auto const node = m_target->choose("", m_target->harmless_nodes(kind));
    m_over.throw_if_requested();
    m_target->bystanders().admit(kind, {node});
    auto const fault = m_target->fault(kind, {node});
    auto& clock = m_session.clock;
    FaultRecord record{.kind = kind, .node = node, .at = clock.wall()};
    auto const began = clock.now();
    Remains remains(m_session);
    remains.set({broken_behind(kind, node)});
    m_broken = true;
    m_session.console.note(fmt::format("{} of {}", to_string(kind), node));
    try {
        fault->begin();
        auto const hold = kind == FaultKind::pause ? std::min(m_options.hold, k_longest_pause) : m_options.hold;
        clock.sleep_until(clock.now() + hold, m_over);
    } catch (base::Interrupted const&) { // it is mended all the same
    } catch (...) {
        fault->mend();
        throw;
    }
    fault->mend();
    m_broken = false;
    record.whole_after = clock.now() - began;
    m_session.console.note(fmt::format("healthy again after {}", base::format_duration(record.whole_after)));
    m_faults.push_back(std::move(record));
}

} // namespace rmqha::drill
