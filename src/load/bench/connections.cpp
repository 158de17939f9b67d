#include "bench/connections.hpp"

#include "amqp/goodbye.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::bench {

using namespace std::chrono_literals;

/// One connection: keeps its heartbeats, and leaves when its time has come.
class Connections::Held final : public Client {
public:
    Held(Connections& all, std::size_t number) : m_all(all), m_number(number) {}

    void leave_at(base::TimePoint time) noexcept { m_leave_at = time; }
    bool leaving() const noexcept { return m_leaving; }

    void prepare(amqp::Channel& /*channel*/, std::uint32_t /*frame_max*/, base::TimePoint /*deadline*/) override {}
    void begin() override
    {
        m_leave_at = m_all.next_leave(m_number);
        m_leaving = false;
        m_left = false;
    }
    void lost() override {}
    base::TimePoint due() const override { return m_leaving ? base::k_never : m_leave_at; }
    std::string_view useless() const override { return m_left ? "closed" : ""; }
    void unreachable(base::Error const& error) override { m_all.give_up(*this, error); }

    void write_frames(amqp::Buffer& out) override
    {
        if (!m_leaving && m_all.m_clock.now() >= m_leave_at) {
            amqp::append_goodbye(out);
            m_leaving = true;
        }
    }
    std::size_t read_frames(std::span<char const> arrived) override
    {
        auto const answer = m_leaving ? amqp::goodbye_answer(arrived) : 0;
        m_left = m_left || answer > 0;
        return answer;
    }

    bool tried = false; ///< it was open, or given up
    bool missing = false;
    base::TimePoint closed = base::k_never; ///< when, to be opened again, and is not yet

private:
    Connections& m_all;
    std::size_t const m_number;
    base::TimePoint m_leave_at = base::k_never;
    bool m_leaving = false; ///< has said goodbye
    bool m_left = false;    ///< and has the answer
};

Connections::Connections(Options const& options, config::Settings const& settings, client::Dial dial,
                         base::Clock& clock)
    : m_options(options),
      m_patience(settings.connection_timeout),
      m_clock(clock),
      m_begin(clock.now()),
      m_openings(std::move(dial), options.rate, clock),
      m_dialling(
          settings,
          [this](auto const& node, auto deadline, auto const& stop) { return m_openings.dial(node, deadline, stop); },
          clock),
      m_untried(options.count)
{
    m_result.wanted = options.count;
    std::vector<Client*> clients;
    for (std::size_t i = 0; i < options.count; ++i) {
        m_held.push_back(std::make_unique<Held>(*this, i));
        clients.push_back(m_held.back().get());
    }
    m_loop = std::make_unique<Loop>(
        clients, options.parallel,
        Loop::World{m_dialling, clock, m_never, [this](Loop::Change const& change) { note(change); }});
}

Connections::~Connections() = default;

void Connections::tend(base::TimePoint until)
{
    bool const tried = tried_all();
    while (m_clock.now() < until && tried_all() == tried) {
        m_loop->turn(until);
    }
}

void Connections::hold()
{
    m_held_since = m_clock.now();
    m_openings.begin_again();
    if (m_options.churn > 0) {
        for (std::size_t i = 0; i < m_held.size(); ++i) {
            m_held[i]->leave_at(next_leave(i));
        }
        m_loop->rouse();
    }
}

/// Each has its place in a round, so that they leave evenly spread over the time, and live equally long.
base::TimePoint Connections::next_leave(std::size_t number) const
{
    if (m_options.churn <= 0 || m_held_since == base::k_never) {
        return base::k_never;
    }
    auto const interval = interval_of(m_options.churn);
    auto const round = interval * static_cast<std::int64_t>(m_held.size());
    auto const first = m_held_since + interval * static_cast<std::int64_t>(number + 1);
    auto const now = m_clock.now();
    return now < first ? first : first + round * ((now - first) / round + 1);
}

void Connections::note(Loop::Change const& change)
{
    auto& one = *m_held[change.client];
    auto& node = m_result.nodes[config::label(change.node)];
    if (change.loss.empty()) {
        ++node.open;
        ++node.opened;
        note_opened(one);
        return;
    }
    --node.open;
    if (m_closing) {
        return;
    }
    if (one.leaving()) {
        ++m_result.closed;
        one.closed = m_clock.now();
        return;
    }
    ++node.lost;
    ++m_result.losses[{config::label(change.node), std::string(change.loss)}];
    one.missing = true;
    note_missing(m_result.missing + 1);
}

void Connections::note_opened(Held& one)
{
    m_refused = 0;
    one.closed = base::k_never;
    if (!std::exchange(one.tried, true)) {
        ++m_result.opened;
        settle(1);
    }
    if (std::exchange(one.missing, false)) {
        note_missing(m_result.missing - 1);
    }
}

void Connections::note_missing(std::uint64_t missing)
{
    auto const now = m_clock.now();
    if (m_result.missing == 0) {
        m_missing_since = now;
    }
    m_result.missing = missing;
    m_result.longest_missing = std::max(m_result.longest_missing, now - m_missing_since);
}

void Connections::give_up(Held& one, base::Error const& error)
{
    if (m_result.opened == 0) {
        throw base::Error(error);
    }
    if (!std::exchange(one.tried, true)) {
        settle(1);
    } else if (!std::exchange(one.missing, true)) { // it was closed to be opened again
        note_missing(m_result.missing + 1);
    }
    if (++m_refused >= m_options.parallel && !tried_all()) {
        settle(m_loop->withdraw());
    }
}

/// So many more were opened or given up.
void Connections::settle(std::size_t count)
{
    m_untried -= count;
    if (count > 0 && m_untried == 0) {
        m_result.opening = m_clock.now() - m_begin;
    }
}

ConnectionsResult Connections::result() const
{
    auto result = m_result;
    auto const now = m_clock.now();
    result.open = m_loop->open();
    for (auto const& one : m_held) { // opening takes a moment
        if (!one->missing && one->closed != base::k_never && now - one->closed > m_patience) {
            ++result.missing;
            result.longest_missing = std::max(result.longest_missing, now - one->closed);
        }
    }
    if (!tried_all()) {
        result.opening = now - m_begin;
    }
    if (m_held_since != base::k_never) {
        result.held = now - m_held_since;
    }
    if (m_result.missing > 0) {
        result.longest_missing = std::max(result.longest_missing, now - m_missing_since);
    }
    m_openings.tell(result);
    for (auto const& [trouble, times] : result.failures) {
        result.nodes[trouble.node].failed += times;
    }
    return result;
}

void Connections::close() noexcept
{
    constexpr auto k_patience = 3s; // since the last that was closed
    m_closing = true;
    m_loop->end_dialling();
    try {
        for (auto const& one : m_held) {
            one->leave_at(base::TimePoint::min());
        }
        m_loop->rouse();
        auto open = m_loop->open();
        for (auto until = m_clock.now() + k_patience; open > 0 && m_clock.now() < until;) {
            m_loop->turn(until);
            if (std::exchange(open, m_loop->open()) != m_loop->open()) {
                until = m_clock.now() + k_patience;
            }
        }
    } catch (...) { // it is over anyway
    }
}

} // namespace rmqha::bench
