#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace rmqha::dumpfile {

/// The bytes as one gzip member (RFC 1952), compressed for speed.
std::string gzip_member(std::string_view plain);

/// What one gzip or zlib stream holds; nothing if it is neither, or holds more than `largest` bytes.
std::optional<std::string> inflated(std::string_view packed, std::size_t largest);

/// The CRC-32 of gzip, continued from `before`.
std::uint32_t crc32_of(std::string_view bytes, std::uint32_t before = 0);

/// Reads gzip members that follow each other. Not thread-safe.
class MemberReader {
public:
    enum class Result {
        member, ///< complete, and its checksum is right
        end,    ///< no byte follows the last member
        cut,    ///< the input ends within a member
        damaged,
    };
    /// Fills a buffer, and returns how many bytes it has put there; 0 at the end.
    using Input = std::function<std::size_t(char* buffer, std::size_t size)>;

    /// A member of more than `largest` plain bytes counts as damaged.
    MemberReader(Input input, std::size_t largest);

    Result next(std::string& plain);
    /// Bytes of the input up to the end of the last complete member.
    std::uint64_t offset() const noexcept { return m_offset; }
    /// zlib's words for the damage.
    std::string const& reason() const noexcept { return m_reason; }

private:
    Input m_input;
    std::size_t m_largest;
    std::string m_buffer;
    std::string_view m_unread; ///< of m_buffer
    std::uint64_t m_offset = 0;
    std::string m_reason;
};

} // namespace rmqha::dumpfile
