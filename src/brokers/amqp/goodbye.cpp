#include "amqp/goodbye.hpp"

#include "amqp/codec.hpp"

namespace rmqha::amqp {

void append_goodbye(Buffer& out)
{
    amqp_connection_close_t goodbye{
        .reply_code = AMQP_REPLY_SUCCESS, .reply_text = bytes_of("done"), .class_id = 0, .method_id = 0};
    append_method(out, 0, AMQP_CONNECTION_CLOSE_METHOD, &goodbye, k_smallest_frame_max);
}

std::size_t goodbye_answer(std::span<char const> arrived)
{
    constexpr std::string_view k_answer("\x01\x00\x00\x00\x00\x00\x04\x00\x0A\x00\x33\xCE", 12); // close-ok, 10.51
    return std::string_view(arrived.data(), arrived.size()).starts_with(k_answer) ? k_answer.size() : 0;
}

} // namespace rmqha::amqp
