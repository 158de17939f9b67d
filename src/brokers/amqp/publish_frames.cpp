#include "amqp/publish_frames.hpp"

#include "amqp/codec.hpp"
#include "amqp/session.hpp"

namespace rmqha::amqp {

PublishFrames::PublishFrames(Publication const& route, std::uint32_t frame_max)
    : m_most_in_frame(frame_max - k_frame_overhead)
{
    Buffer frames;
    amqp_basic_publish_t publish{.ticket = 0,
                                 .exchange = short_text("exchange name", route.exchange),
                                 .routing_key = short_text("routing key", route.routing_key),
                                 .mandatory = route.mandatory,
                                 .immediate = 0};
    append_method(frames, Session::k_channel, AMQP_BASIC_PUBLISH_METHOD, &publish, frame_max);
    constexpr std::size_t k_before_size = 4; // class and weight
    m_size_at = frames.size() + k_before_payload + k_before_size;
    append_content(frames, Session::k_channel, route.properties, "", frame_max);
    m_prefix.assign(frames.data().data(), frames.size());
}

char* PublishFrames::write_parts(char* to, std::string_view head, std::string_view rest) const noexcept
{
    do {
        auto const part = rest.substr(0, m_most_in_frame - head.size());
        to = write_frame(to, head, part);
        rest.remove_prefix(part.size());
        head = {};
    } while (!rest.empty());
    return to;
}

} // namespace rmqha::amqp
