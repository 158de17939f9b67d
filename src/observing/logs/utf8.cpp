#include "logs/utf8.hpp"

namespace rmqha::logs {

void append_utf8(std::string& text, std::uint32_t letter)
{
    auto const add = [&text](std::uint32_t byte) { text += static_cast<char>(static_cast<unsigned char>(byte)); };
    auto const add_more = [&add, letter](int shift) { add(0x80 | (letter >> shift & 0x3F)); };
    if (letter < 0x80) {
        add(letter);
    } else if (letter < 0x800) {
        add(0xC0 | letter >> 6);
        add_more(0);
    } else if (letter < 0x10000) {
        add(0xE0 | letter >> 12);
        add_more(6);
        add_more(0);
    } else {
        add(0xF0 | letter >> 18);
        add_more(12);
        add_more(6);
        add_more(0);
    }
}

} // namespace rmqha::logs
