#pragma once

#include <cstddef>
#include <string>

namespace rmqha::base {

/// Resizes a buffer that will never hold more than `most` bytes. A large one takes that much at once: doubling needs
/// three times its size for a moment, and would run out of address space before the limit is seen.
inline void resize_within(std::string& buffer, std::size_t size, std::size_t most)
{
    constexpr std::size_t k_large = 128U << 20U;
    if (size > buffer.capacity() && size > k_large) {
        buffer.reserve(most);
    }
    buffer.resize(size);
}

} // namespace rmqha::base
