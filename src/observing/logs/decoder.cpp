#include "logs/decoder.hpp"

#include "logs/utf8.hpp"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_piece = std::size_t{256} * 1024;

struct Foreign {
    std::string_view beginning;
    std::string_view problem;
    std::string_view tool; ///< writes what is in it
};
constexpr std::array k_foreign{Foreign{"\xFD\x37zXZ", "compressed with xz", "xz -dc"},
                               Foreign{"\x28\xB5\x2F\xFD", "compressed with zstd", "zstd -dc"},
                               Foreign{"BZh", "compressed with bzip2", "bzip2 -dc"},
                               Foreign{"PK\x03\x04", "a zip archive", "unzip -p"}};

} // namespace

Decoder::Decoder() = default;

Decoder::~Decoder()
{
    if (m_unpacker) {
        ::inflateEnd(m_unpacker.get());
    }
}

void Decoder::give(std::string_view bytes)
{
    m_bytes = bytes;
    if (m_form != Form::unknown || bytes.empty()) {
        return;
    }
    m_form = Form::text;
    if (bytes.starts_with("\x1F\x8B")) {
        m_form = Form::gzip;
        m_unpacker = std::make_unique<z_stream_s>();
        constexpr int k_gzip_only = 16 + MAX_WBITS;
        if (::inflateInit2(m_unpacker.get(), k_gzip_only) != Z_OK) {
            m_unpacker.reset();
            m_form = Form::foreign;
            m_problem = "cannot be unpacked: out of memory";
        }
    } else if (bytes.starts_with("\xEF\xBB\xBF")) {
        m_bytes.remove_prefix(3);
    } else if (bytes.starts_with("\xFF\xFE")) {
        m_form = Form::utf16_little;
        m_bytes.remove_prefix(2);
    } else if (bytes.starts_with("\xFE\xFF")) {
        m_form = Form::utf16_big;
        m_bytes.remove_prefix(2);
    } else if (bytes.size() >= 4 && bytes[0] != 0 && bytes[1] == 0 && bytes[2] != 0 && bytes[3] == 0) {
        m_form = Form::utf16_little; // without its mark
    } else {
        for (auto const& foreign : k_foreign) {
            if (bytes.starts_with(foreign.beginning)) {
                m_form = Form::foreign;
                m_problem = foreign.problem;
                m_tool = foreign.tool;
            }
        }
    }
}

std::string_view Decoder::next()
{
    switch (m_form) {
    case Form::text:
        return std::exchange(m_bytes, {});
    case Form::gzip:
        return m_problem.empty() ? unpacked() : std::string_view();
    case Form::utf16_little:
    case Form::utf16_big:
        return converted();
    case Form::unknown:
    case Form::foreign:
        break;
    }
    return {};
}

std::string_view Decoder::unpacked()
{
    auto& unpacker = *m_unpacker;
    m_text.resize(k_piece);
    unpacker.next_out = reinterpret_cast<Bytef*>(m_text.data());
    unpacker.avail_out = static_cast<uInt>(k_piece);
    while (unpacker.avail_out == k_piece) {
        // After the end may begin another one, of logs that were put together. What else follows is passed over.
        if (m_complete && !m_bytes.starts_with('\x1F')) {
            m_bytes = {};
        }
        // zlib does not write to it. All that was given may have been read, with text still to come.
        unpacker.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(m_bytes.data()));
        unpacker.avail_in = static_cast<uInt>(m_bytes.size());
        if (m_complete && m_bytes.empty()) {
            break;
        }
        m_complete = false;
        auto const result = ::inflate(&unpacker, Z_NO_FLUSH);
        m_bytes.remove_prefix(m_bytes.size() - unpacker.avail_in);
        if (result == Z_STREAM_END) {
            m_complete = true;
            ::inflateReset(&unpacker);
        } else if (result == Z_BUF_ERROR) {
            break; // more bytes are needed
        } else if (result != Z_OK) {
            m_problem = "its compressed data is damaged";
            break;
        }
    }
    m_text.resize(k_piece - unpacker.avail_out);
    return m_text;
}

std::string_view Decoder::converted()
{
    m_text.clear();
    auto const unit_at = [this](std::string_view two) {
        auto const first = static_cast<unsigned char>(two[0]);
        auto const second = static_cast<unsigned char>(two[1]);
        return static_cast<std::uint32_t>(m_form == Form::utf16_little ? first | second << 8 : first << 8 | second);
    };
    while (!m_bytes.empty() && m_text.size() < k_piece) {
        if (!m_half.empty() || m_bytes.size() < 4) { // a letter may be cut in two
            m_half += m_bytes.front();
            m_bytes.remove_prefix(1);
            if (m_half.size() == 4) {
                append_utf8(m_text, letter_of(unit_at(m_half), unit_at(std::string_view(m_half).substr(2))));
                m_half.clear();
            } else if (m_half.size() == 2 && !is_first_half(unit_at(m_half))) {
                append_utf8(m_text, unit_at(m_half));
                m_half.clear();
            }
            continue;
        }
        auto const unit = unit_at(m_bytes);
        if (is_first_half(unit)) {
            append_utf8(m_text, letter_of(unit, unit_at(m_bytes.substr(2))));
            m_bytes.remove_prefix(4);
        } else {
            append_utf8(m_text, unit);
            m_bytes.remove_prefix(2);
        }
    }
    return m_text;
}

std::string Decoder::problem() const
{
    return m_problem.empty() && !m_complete ? "its compressed data is cut off" : m_problem;
}

} // namespace rmqha::logs
