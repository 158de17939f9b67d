#pragma once

#include "amqp/message.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace rmqha::amqp {

/// The frames of messages that differ in their bodies alone. All else is encoded once, so that writing one costs about
/// what copying its bytes does. For the channel of a Connection. Thread-safe once made.
class PublishFrames {
public:
    /// `route.body` does not matter; `frame_max` is what was agreed with the server. Throws Error(data) for what cannot
    /// be encoded.
    PublishFrames(Publication const& route, std::uint32_t frame_max);

    /// Bytes that the message with a body of `body` bytes takes, frames included.
    std::size_t size_of(std::size_t body) const noexcept
    {
        return m_prefix.size() + body + k_around_frame * ((body + m_most_in_frame - 1) / m_most_in_frame);
    }

    /// Writes a message whose body is `head` followed by `rest`, size_of() bytes at `to`; returns the end of it.
    /// `head` fits the first frame (4088 bytes always do).
    char* write(char* to, std::string_view head, std::string_view rest) const noexcept
    {
        std::memcpy(to, m_prefix.data(), m_prefix.size());
        auto const size = head.size() + rest.size();
        put(to + m_size_at, static_cast<std::uint64_t>(size));
        to += m_prefix.size();
        if (size > m_most_in_frame) {
            return write_parts(to, head, rest);
        }
        return size == 0 ? to : write_frame(to, head, rest);
    }

private:
    static constexpr std::size_t k_before_payload = 7; ///< type, channel, size
    static constexpr std::size_t k_around_frame = k_before_payload + 1;

    template <typename Number>
    static void put(char* to, Number value) noexcept
    {
        for (std::size_t i = 0; i < sizeof value; ++i) { // the compiler makes one instruction of it
            to[i] = static_cast<char>(value >> (8 * (sizeof value - 1 - i)));
        }
    }
    static char* write_frame(char* to, std::string_view head, std::string_view rest) noexcept;
    char* write_parts(char* to, std::string_view head, std::string_view rest) const noexcept;

    std::string m_prefix;      ///< the frames of basic.publish and of the content header
    std::size_t m_size_at = 0; ///< where in it the body's size is
    std::size_t m_most_in_frame;
};

inline char* PublishFrames::write_frame(char* to, std::string_view head, std::string_view rest) noexcept
{
    constexpr char k_body = 3;
    constexpr char k_end = '\xCE';
    to[0] = k_body;
    to[1] = 0;
    to[2] = 1; // the channel
    put(to + 3, static_cast<std::uint32_t>(head.size() + rest.size()));
    to = std::copy(head.begin(), head.end(), to + k_before_payload); // either may be empty, which memcpy(3) is not for
    to = std::copy(rest.begin(), rest.end(), to);
    *to = k_end;
    return to + 1;
}

} // namespace rmqha::amqp
