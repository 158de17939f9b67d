#include "dumpfile/gzip.hpp"

#include "base/growth.hpp"

#include <zlib.h>

#include <algorithm>
#include <memory>
#include <new>
#include <utility>

namespace rmqha::dumpfile {

namespace {

constexpr int k_gzip_window_bits = MAX_WBITS + 16;
constexpr std::size_t k_chunk = 256U << 10U;

Bytef* zlib_bytes(char const* bytes)
{
    return reinterpret_cast<Bytef*>(const_cast<char*>(bytes));
}

} // namespace

std::string gzip_member(std::string_view plain)
{
    constexpr int k_memory_level = 8;
    z_stream stream{};
    if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, k_gzip_window_bits, k_memory_level, Z_DEFAULT_STRATEGY) !=
        Z_OK) {
        throw std::bad_alloc();
    }
    std::unique_ptr<z_stream, int (*)(z_stream*)> const guard(&stream, deflateEnd);
    std::string member(deflateBound(&stream, plain.size()), '\0');
    stream.next_in = zlib_bytes(plain.data());
    stream.avail_in = static_cast<uInt>(plain.size());
    stream.next_out = zlib_bytes(member.data());
    stream.avail_out = static_cast<uInt>(member.size());
    if (deflate(&stream, Z_FINISH) != Z_STREAM_END) {
        throw std::bad_alloc();
    }
    member.resize(stream.total_out);
    return member;
}

std::optional<std::string> inflated(std::string_view packed, std::size_t largest)
{
    constexpr int k_either_header = MAX_WBITS + 32;
    z_stream stream{};
    if (inflateInit2(&stream, k_either_header) != Z_OK) {
        throw std::bad_alloc();
    }
    std::unique_ptr<z_stream, int (*)(z_stream*)> const guard(&stream, inflateEnd);
    stream.next_in = zlib_bytes(packed.data());
    stream.avail_in = static_cast<uInt>(packed.size());
    std::string plain;
    int status = Z_OK;
    while (status == Z_OK && plain.size() < largest) {
        plain.resize(std::min(largest, 2 * (plain.size() + packed.size()) + 1));
        stream.next_out = zlib_bytes(plain.data() + stream.total_out);
        stream.avail_out = static_cast<uInt>(plain.size() - stream.total_out);
        status = inflate(&stream, Z_NO_FLUSH);
    }
    plain.resize(stream.total_out);
    return status == Z_STREAM_END && stream.avail_in == 0 ? std::optional(std::move(plain)) : std::nullopt;
}

std::uint32_t crc32_of(std::string_view bytes, std::uint32_t before)
{
    return bytes.empty() ? before : static_cast<std::uint32_t>(crc32_z(before, zlib_bytes(bytes.data()), bytes.size()));
}

MemberReader::MemberReader(Input input, std::size_t largest)
    : m_input(std::move(input)), m_largest(largest), m_buffer(k_chunk, '\0')
{
}

MemberReader::Result MemberReader::next(std::string& plain)
{
    z_stream stream{};
    if (inflateInit2(&stream, k_gzip_window_bits) != Z_OK) {
        throw std::bad_alloc();
    }
    std::unique_ptr<z_stream, int (*)(z_stream*)> const guard(&stream, inflateEnd);
    plain.clear();
    for (int status = Z_OK; status != Z_STREAM_END;) {
        if (m_unread.empty()) {
            m_unread = {m_buffer.data(), m_input(m_buffer.data(), m_buffer.size())};
        }
        if (m_unread.empty()) {
            return stream.total_in == 0 ? Result::end : Result::cut;
        }
        base::resize_within(plain, stream.total_out + k_chunk, m_largest + k_chunk);
        stream.next_in = zlib_bytes(m_unread.data());
        stream.avail_in = static_cast<uInt>(m_unread.size());
        stream.next_out = zlib_bytes(plain.data() + stream.total_out);
        stream.avail_out = static_cast<uInt>(k_chunk);
        status = inflate(&stream, Z_NO_FLUSH);
        m_unread.remove_prefix(m_unread.size() - stream.avail_in);
        if (status == Z_MEM_ERROR) {
            throw std::bad_alloc();
        }
        if ((status != Z_OK && status != Z_STREAM_END) || stream.total_out > m_largest) {
            m_reason = stream.msg != nullptr ? stream.msg : "the block is too large";
            return Result::damaged;
        }
    }
    plain.resize(stream.total_out);
    m_offset += stream.total_in;
    return Result::member;
}

} // namespace rmqha::dumpfile
