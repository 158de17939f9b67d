#include "amqp/stream_protocol.hpp"

#include "amqp/big_endian.hpp"
#include "amqp/transport.hpp"
#include "amqp/tunnelled.hpp"
#include "base/stop.hpp"
#include "base/wait.hpp"

#include <algorithm>
#include <array>

namespace rmqha::amqp {
namespace {

constexpr std::chrono::seconds k_stream_timeout{5};

enum class Command : std::uint16_t {
    subscribe = 0x07,
    deliver = 0x08,
    credit = 0x09,
    peer_properties = 0x11,
    sasl_handshake = 0x12,
    sasl_authenticate = 0x13,
    tune = 0x14,
    open = 0x15,
    close = 0x16,
};

std::string with_length(std::string const& text, std::size_t size = 2)
{
    return big_endian(text.size(), size) + text;
}

std::uint64_t number_at(std::string_view bytes, std::size_t at, std::size_t size)
{
    if (at + size > bytes.size()) {
        throw Failure(FailureKind::not_amqp, "the peer does not use the stream protocol");
    }
    std::uint64_t number = 0;
    for (char const byte : bytes.substr(at, size)) {
        number = (number << 8U) | static_cast<unsigned char>(byte);
    }
    return number;
}

class StreamClient {
public:
    StreamClient(std::unique_ptr<Transport> transport, base::Stop const& stop)
        : m_transport(std::move(transport)), m_stop(stop)
    {
    }

    void log_in(OpenOptions const& options, std::string const& cluster_name)
    {
        auto const peer = call(Command::peer_properties, big_endian(1, 4) + with_length("connection_name") +
                                                             with_length(options.connection_name));
        if (!peer.contains(with_length("cluster_name") + with_length(cluster_name))) {
            throw Failure(FailureKind::not_amqp, "the stream listener is that of another cluster");
        }
        call(Command::sasl_handshake, "");
        auto const login = '\0' + options.credentials.user + '\0' + options.credentials.secret();
        call(Command::sasl_authenticate, with_length("PLAIN") + with_length(login, 4));
        auto const frame_max = number_at(await(Command::tune), 0, 4);
        send(Command::tune, big_endian(frame_max, 4) + big_endian(0, 4)); // no heartbeats
        call(Command::open, with_length(options.vhost));
    }

    std::uint64_t count(StreamCount const& wanted)
    {
        constexpr std::uint64_t k_from_first = 1;
        constexpr std::uint64_t k_chunks_ahead = 100;
        constexpr std::size_t k_records_at = 5; // in a delivery, behind the subscription and the start of the chunk
        constexpr std::size_t k_offset_at = 25;
        auto const subscription = big_endian(0, 1);
        call(Command::subscribe, subscription + with_length(wanted.stream) + big_endian(k_from_first, 2) +
                                     big_endian(k_chunks_ahead, 2) + big_endian(0, 4));
        std::uint64_t messages = 0;
        for (std::uint64_t next = 0; next < wanted.end;) {
            auto const chunk = await(Command::deliver);
            auto const first = number_at(chunk, k_offset_at, 8);
            next = first + number_at(chunk, k_records_at, 4);
            messages += (wanted.completes_chunk ? next : std::clamp(wanted.end, first, next)) - first;
            send(Command::credit, subscription + big_endian(1, 2));
        }
        call(Command::close, big_endian(1, 2) + with_length("OK")); // else the broker logs a warning
        return messages;
    }

private:
    void send(Command command, std::string const& body)
    {
        auto const frame = with_length(big_endian(static_cast<std::uint16_t>(command), 2) + big_endian(1, 2) + body, 4);
        if (m_transport->write(frame) != frame.size()) { // they are a few bytes, and each follows an answer
            throw Failure(FailureKind::timed_out, "the stream listener reads nothing");
        }
    }

    std::string call(Command command, std::string const& body)
    {
        send(command, big_endian(1, 4) + body);
        auto answer = await(command);
        if (auto const code = number_at(answer, 4, 2); code != 1) {
            throw Failure(FailureKind::closed, "the stream listener refuses, with the code " + std::to_string(code));
        }
        return answer;
    }

    /// The beginning of the next such frame or answer, without its key and version.
    std::string await(Command command)
    {
        constexpr std::size_t k_kept = 4096;
        constexpr std::uint64_t k_answer_bit = 0x8000;
        for (;;) {
            auto const size = number_at(read(4, 4), 0, 4);
            auto const frame = read(size, k_kept);
            if ((number_at(frame, 0, 4) >> 16U & ~k_answer_bit) == static_cast<std::uint16_t>(command)) {
                return frame.substr(4);
            }
        }
    }

    /// Returns the first `kept` of them.
    std::string read(std::size_t size, std::size_t kept)
    {
        std::string bytes;
        while (size > 0) {
            m_stop.throw_if_requested();
            auto const got = m_transport->read(std::span(m_buffer).first(std::min(size, m_buffer.size())));
            if (got == 0 &&
                !base::wait_readable(m_transport->fd(), base::system_clock().now() + k_stream_timeout, m_stop)) {
                throw Failure(FailureKind::timed_out, "the stream listener does not answer");
            }
            bytes.append(m_buffer.data(), std::min(got, kept - bytes.size()));
            size -= got;
        }
        return bytes;
    }

    std::unique_ptr<Transport> m_transport;
    base::Stop const& m_stop;
    std::array<char, 1U << 14U> m_buffer{};
};

} // namespace

std::uint64_t count_stream_messages(Target const& target, OpenOptions const& options, StreamCount const& wanted,
                                    base::Stop const& stop)
{
    auto const deadline = base::system_clock().now() + k_stream_timeout;
    std::uint64_t messages = 0;
    auto const speak = [&](base::Fd fd) {
        StreamClient client(target.tls.enabled
                                ? make_tls_transport(std::move(fd), target.host, target.tls, deadline, stop)
                                : make_tcp_transport(std::move(fd)),
                            stop);
        client.log_in(options, wanted.cluster_name);
        messages = client.count(wanted);
    };
    if (target.tunnel) {
        speak_through(*target.tunnel, {target.host, target.port}, speak, deadline, stop);
    } else {
        speak(connect_any(resolve(target.host, target.port, deadline, stop), deadline, stop));
    }
    return messages;
}

} // namespace rmqha::amqp
