#include "agents/share.hpp"

#include "base/error.hpp"
#include "base/process.hpp"
#include "base/version.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::agents {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr auto k_share_turn = 10ms;
constexpr auto k_report = 200ms;
constexpr std::size_t k_other_files = 256;

/// The same moment by a clock that is so far ahead.
base::TimePoint shifted(base::TimePoint time, base::Duration ahead)
{
    return time == base::k_never ? time : time + ahead;
}

} // namespace

Letter acceptance(std::string const& run, std::string const& clock)
{
    Presence const self{.version = std::string(base::version()), .name = base::this_process(), .clock = clock};
    return {.address = run, .kind = "here", .content = pack(self)};
}

Share::Share(std::string run, AgentWorld const& world)
    : m_run(std::move(run)),
      m_world(world),
      m_clock(world.reach.clock),
      m_post(world.reach, world.stop),
      m_teller(world.reach, world.stop),
      m_dialling(world.reach.settings, world.reach.dial, m_clock)
{
}

void Share::tell(std::string const& kind, std::string content, std::size_t part)
{
    m_post.send({.address = m_run, .kind = kind, .content = std::move(content), .part = part});
}

bool Share::work()
{
    m_post.send(acceptance(m_run, m_teller.queue()));
    try {
        while (!m_over) {
            turn();
        }
    } catch (Error const& error) {
        tell("complaint", pack(Complaint{static_cast<int>(error.code()), error.what(), error.hint()}));
        throw;
    } catch (base::Interrupted const&) {
        tell("gone");
        throw;
    }
    return !m_charges.empty();
}

base::TimePoint Share::next_turn() const
{
    auto next = m_clock.now() + k_share_turn;
    for (auto const& charge : m_charges) {
        next = charge.times ? std::min(next, charge.times->begin) : next;
    }
    return next;
}

void Share::turn()
{
    m_teller.serve(next_turn());
    for (auto const& letter : m_post.take()) {
        obey(letter);
    }
    auto const now = m_clock.now();
    for (auto& charge : m_charges) {
        if (charge.worker && charge.times && now >= charge.times->begin) { // at the same moment on all machines
            charge.worker->publish(*charge.times);
            charge.times.reset();
        }
    }
    if (now - m_reported >= k_report) {
        m_reported = now;
        for (auto& charge : m_charges) {
            report(charge);
        }
    }
    if (m_pulse.due(now, m_post.idle())) {
        tell("pulse");
    }
    if (m_pulse.gone()) {
        miss_run("does not respond");
    }
}

void Share::obey(Letter const& letter)
{
    m_pulse.heard();
    if (letter.kind == "leave") {
        m_over = true;
    } else if (letter.kind == "returned") {
        miss_run("disconnected unexpectedly");
    } else if (letter.kind == "task" && m_charges.empty()) {
        take_up(unpack<Task>(letter.content));
    } else {
        for (auto& charge : m_charges) {
            if (charge.number == letter.part && charge.worker) {
                obey(letter, charge);
            }
        }
    }
}

/// There is nobody any more to tell; a pity only while there is something to do.
void Share::miss_run(char const* how)
{
    if (std::ranges::any_of(m_charges, [](auto const& charge) { return charge.worker != nullptr; })) {
        throw Error(ExitCode::unavailable, fmt::format("the coordinating \"bench run\" {}: stopping the load", how));
    }
    m_over = true;
}

void Share::take_up(Task task)
{
    m_task = std::move(task);
    auto& load = m_task.load;
    load.publishing.clock_ahead = load.consuming.clock_ahead = m_task.clock_ahead;
    base::allow_open_files(load.producers + load.consumers + k_other_files);
    for (auto const number : m_task.parts) {
        m_charges.push_back({.number = number,
                             .worker = std::make_unique<bench::Worker>(
                                 load, number, bench::Worker::World{m_dialling, m_clock, m_world.note})});
    }
}

void Share::obey(Letter const& letter, Charge& charge)
{
    if (letter.kind == "publish") {
        auto const times = unpack<bench::Times>(letter.content);
        charge.times = {.begin = shifted(times.begin, m_task.clock_ahead),
                        .measured = shifted(times.measured, m_task.clock_ahead),
                        .end = shifted(times.end, m_task.clock_ahead)};
    } else if (letter.kind == "claims") {
        std::vector<bench::Claim> claims(m_task.load.producers);
        charge.worker->collect_claims(claims);
        tell("claims", pack(claims), charge.number);
    } else if (letter.kind == "expect") {
        charge.worker->expect(
            std::make_shared<std::vector<bench::Claim> const>(unpack<std::vector<bench::Claim>>(letter.content)));
    } else if (letter.kind == "finish") {
        auto const findings = charge.worker->finish();
        report(charge);
        tell("findings", pack(findings), charge.number);
        charge.worker.reset();
    }
}

void Share::report(Charge& charge)
{
    if (!charge.worker) {
        return;
    }
    Report report{.state = charge.worker->state(), .intervals = charge.worker->take_intervals()};
    if (report.state.failed) {
        charge.worker->finish(); // throws what it was
    }
    if (report.state.settled) {
        report.state.settled = shifted(*report.state.settled, -m_task.clock_ahead);
    }
    for (auto const& finished : report.intervals) {
        m_counts += finished.measures.counts;
    }
    tell("report", pack(report), charge.number);
}

} // namespace rmqha::agents
