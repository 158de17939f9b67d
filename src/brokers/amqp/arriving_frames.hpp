#pragma once

#include "amqp/message.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace rmqha::amqp {

class Buffer;

/// A message as far as a load generator looks at it.
struct Arrival {
    std::uint64_t tag = 0;
    bool redelivered = false;
    std::uint64_t body_size = 0;
    std::array<char, 16> head{};                ///< the body's first bytes, as many as it has
    std::optional<std::uint64_t> stream_offset; ///< of a message out of a stream
};

/// Reads confirms and deliveries where they lie, many at a time, without making a string of anything. For the channel
/// of a Connection; what is anything else is left. Not thread-safe.
class ArrivingFrames {
public:
    explicit ArrivingFrames(std::uint32_t frame_max) : m_frame_max(frame_max) {}

    /// Takes whole frames from the front of `bytes`, up to the first that is neither a confirm nor part of a delivery,
    /// or breaks the protocol; returns how many bytes they were.
    std::size_t read(std::span<char const> bytes);

    /// What the last read() completed.
    std::vector<Confirm> const& confirms() const noexcept { return m_confirms; }
    std::vector<Arrival> const& arrivals() const noexcept { return m_arrivals; }

private:
    enum class Awaited { method, header, body };

    bool take_method(std::span<char const> payload);
    bool take_header(std::span<char const> payload);
    bool take_body(std::span<char const> payload);

    std::uint32_t const m_frame_max;
    Awaited m_awaited = Awaited::method;
    Arrival m_current;
    std::uint64_t m_received = 0; ///< of the current body
    std::vector<Confirm> m_confirms;
    std::vector<Arrival> m_arrivals;
};

/// Acknowledges all deliveries of the channel up to that tag.
void append_ack(Buffer& out, std::uint64_t tag);
/// Acknowledges only that one.
void append_single_ack(Buffer& out, std::uint64_t tag);

} // namespace rmqha::amqp
