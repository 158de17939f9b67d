#pragma once

#include "amqp/message.hpp"
#include "base/clock.hpp"

#include <cstdint>
#include <vector>

namespace rmqha::bench {

/// When each message under way without a confirm was due, by delivery tag. Confirms may come one by one, in any order,
/// or for many at once.
class ConfirmRing {
public:
    /// `window` messages may be under way.
    explicit ConfirmRing(std::size_t window);

    /// Messages that may be added: none when the window is full, or the oldest one is left far behind.
    std::size_t free() const noexcept;
    void add(base::TimePoint due) noexcept
    {
        m_due[m_next++ & m_mask] = due;
        ++m_open;
    }
    std::size_t open() const noexcept { return m_open; }

    /// Calls `done(tag, due, count)` for the messages the confirm is about, in their order: `count` of them, from `tag`
    /// on, were due at the same time. Each is told once.
    template <typename Done>
    void confirm(amqp::Confirm const& confirm, Done&& done);
    /// The same for all that are open, which end with this: tags begin at 1 again.
    template <typename Done>
    void end(Done&& done);

private:
    static constexpr base::TimePoint k_done = base::TimePoint::min();

    std::size_t m_window;
    std::uint64_t m_mask;
    std::vector<base::TimePoint> m_due;
    std::uint64_t m_oldest = 1; ///< all before it are done
    std::uint64_t m_next = 1;
    std::size_t m_open = 0;
};

template <typename Done>
void ConfirmRing::confirm(amqp::Confirm const& confirm, Done&& done)
{
    if (confirm.tag >= m_next || confirm.tag < m_oldest) {
        return; // told already, or never sent
    }
    for (auto tag = confirm.multiple ? m_oldest : confirm.tag; tag <= confirm.tag;) {
        auto const first = tag;
        auto const due = m_due[tag & m_mask];
        do {
            m_due[tag++ & m_mask] = k_done;
        } while (tag <= confirm.tag && m_due[tag & m_mask] == due);
        if (due != k_done) {
            m_open -= tag - first;
            done(first, due, tag - first);
        }
    }
    while (m_oldest < m_next && m_due[m_oldest & m_mask] == k_done) {
        ++m_oldest;
    }
}

template <typename Done>
void ConfirmRing::end(Done&& done)
{
    if (m_next > 1) {
        confirm({.tag = m_next - 1, .multiple = true}, done);
    }
    m_oldest = 1;
    m_next = 1;
}

} // namespace rmqha::bench
