#include "amqp/arriving_frames.hpp"

#include "amqp/codec.hpp"
#include "amqp/failure.hpp"
#include "amqp/session.hpp"

#include <algorithm>
#include <cstring>

namespace rmqha::amqp {

namespace {

constexpr auto k_channel = Session::k_channel;
constexpr std::size_t k_method_id_size = 4; // bytes

std::uint64_t read64(char const* at)
{
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < sizeof value; ++i) {
        value = value << 8U | static_cast<unsigned char>(at[i]);
    }
    return value;
}

/// The whole frame at the front, or nothing; protocol errors are for the connection to find.
std::optional<Frame> next_frame(std::span<char const> bytes, std::uint32_t frame_max)
{
    try {
        return frame_at(bytes, frame_max, k_channel);
    } catch (Failure const&) {
        return std::nullopt;
    }
}

/// RabbitMQ gives every message out of a stream this header, a 64-bit integer.
std::optional<std::uint64_t> offset_in(std::span<char const> header)
{
    constexpr std::string_view k_name = "x-stream-offsetl"; // with the value's type
    std::string_view const text(header.data(), header.size());
    auto const at = text.find(k_name);
    if (at == std::string_view::npos || text.size() - at < k_name.size() + sizeof(std::uint64_t)) {
        return std::nullopt;
    }
    return read64(text.data() + at + k_name.size());
}

} // namespace

std::size_t ArrivingFrames::read(std::span<char const> bytes)
{
    m_confirms.clear();
    m_arrivals.clear();
    std::size_t taken = 0;
    while (auto const frame = next_frame(bytes.subspan(taken), m_frame_max)) {
        bool const mine =
            frame->channel == k_channel &&
            ((m_awaited == Awaited::method && frame->type == FrameType::method && take_method(frame->payload)) ||
             (m_awaited == Awaited::header && frame->type == FrameType::header && take_header(frame->payload)) ||
             (m_awaited == Awaited::body && frame->type == FrameType::body && take_body(frame->payload)));
        if (!mine) {
            break;
        }
        taken += wire_size(*frame);
    }
    return taken;
}

bool ArrivingFrames::take_method(std::span<char const> payload)
{
    constexpr std::size_t k_confirm = k_method_id_size + 8 + 1; // tag, bits
    if (payload.size() < k_confirm) {
        return false;
    }
    auto const id = method_id(payload);
    char const* const arguments = payload.data() + k_method_id_size;
    if (id == AMQP_BASIC_ACK_METHOD || id == AMQP_BASIC_NACK_METHOD) {
        m_confirms.push_back(
            {.tag = read64(arguments), .multiple = (arguments[8] & 1) != 0, .positive = id == AMQP_BASIC_ACK_METHOD});
        return true;
    }
    if (id != AMQP_BASIC_DELIVER_METHOD) {
        return false;
    }
    auto const after_consumer = 1 + std::size_t{static_cast<unsigned char>(arguments[0])};
    if (payload.size() < k_confirm + after_consumer) {
        return false;
    }
    m_current = {.tag = read64(arguments + after_consumer),
                 .redelivered = (arguments[after_consumer + 8] & 1) != 0,
                 .head = {},
                 .stream_offset = {}};
    m_awaited = Awaited::header;
    return true;
}

bool ArrivingFrames::take_header(std::span<char const> payload)
{
    constexpr std::size_t k_without_properties = 14; // class, weight, size, property flags
    if (payload.size() < k_without_properties) {
        return false;
    }
    m_current.body_size = read64(payload.data() + 4);
    if (payload.size() > k_without_properties) {
        m_current.stream_offset = offset_in(payload.subspan(k_without_properties));
    }
    m_received = 0;
    m_awaited = Awaited::body;
    return m_current.body_size > 0 || take_body({});
}

bool ArrivingFrames::take_body(std::span<char const> payload)
{
    if (m_received < m_current.head.size()) {
        auto const count = std::min<std::size_t>(payload.size(), m_current.head.size() - m_received);
        std::copy_n(payload.data(), count, m_current.head.data() + m_received);
    }
    m_received += payload.size();
    if (m_received >= m_current.body_size) {
        m_arrivals.push_back(m_current);
        m_awaited = Awaited::method;
    }
    return true;
}

void append_ack(Buffer& out, std::uint64_t tag)
{
    amqp_basic_ack_t ack{.delivery_tag = tag, .multiple = 1};
    append_method(out, k_channel, AMQP_BASIC_ACK_METHOD, &ack, k_smallest_frame_max);
}

void append_single_ack(Buffer& out, std::uint64_t tag)
{
    amqp_basic_ack_t ack{.delivery_tag = tag, .multiple = 0};
    append_method(out, k_channel, AMQP_BASIC_ACK_METHOD, &ack, k_smallest_frame_max);
}

} // namespace rmqha::amqp
