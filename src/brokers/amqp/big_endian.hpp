#pragma once

#include <cstdint>
#include <string>

namespace rmqha::amqp {

inline std::string big_endian(std::uint64_t number, std::size_t width)
{
    std::string bytes(width, '\0');
    for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte, number >>= 8U) {
        *byte = static_cast<char>(number);
    }
    return bytes;
}

} // namespace rmqha::amqp
