#pragma once

#include "amqp/message.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace rmqha::messaging {

/// First in, first out, in a ring of reused slots. A std::deque would allocate for each delivery, and that took a third
/// of a consumer's CPU time.
class DeliveryQueue {
public:
    bool empty() const noexcept { return m_size == 0; }
    std::size_t size() const noexcept { return m_size; }
    amqp::Delivery& front() { return m_slots[m_first]; }

    /// `delivery` gets the old buffer of its slot for its next body.
    void push_back(amqp::Delivery&& delivery)
    {
        if (m_size == m_slots.size()) {
            std::rotate(m_slots.begin(), m_slots.begin() + static_cast<std::ptrdiff_t>(m_first), m_slots.end());
            m_first = 0;
            m_slots.resize(2 * m_size + 1);
        }
        auto const place = m_first + m_size++;
        m_slots[place < m_slots.size() ? place : place - m_slots.size()] = std::move(delivery);
    }

    void pop_front()
    {
        constexpr std::size_t k_most_kept = 1024;
        if (front().body.capacity() > k_most_kept || !front().properties.headers.empty()) {
            std::exchange(front(), {});
        }
        m_first = --m_size == 0 || m_first + 1 == m_slots.size() ? 0 : m_first + 1;
    }

    void clear() { *this = {}; }

private:
    std::vector<amqp::Delivery> m_slots;
    std::size_t m_first = 0;
    std::size_t m_size = 0;
};

} // namespace rmqha::messaging
