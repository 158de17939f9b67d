#include "base/saved_text.hpp"

#include <utility>

namespace rmqha::base {

namespace {

constexpr char32_t k_replacement = 0xFFFD;

void append_utf8(std::string& text, char32_t code)
{
    auto const add = [&text](char32_t byte) { text += static_cast<char>(static_cast<unsigned char>(byte)); };
    auto const add_rest = [&add, code](unsigned shift) { add(0x80U | ((code >> shift) & 0x3FU)); };
    if (code < 0x80) {
        add(code);
    } else if (code < 0x800) {
        add(0xC0U | (code >> 6U));
        add_rest(0);
    } else if (code < 0x10000) {
        add(0xE0U | (code >> 12U));
        add_rest(6);
        add_rest(0);
    } else {
        add(0xF0U | (code >> 18U));
        add_rest(12);
        add_rest(6);
        add_rest(0);
    }
}

} // namespace

ByteOrderMark byte_order_mark(std::string_view text)
{
    if (text.starts_with("\xEF\xBB\xBF")) {
        return {TextEncoding::utf8, 3};
    }
    if (text.starts_with("\xFF\xFE")) {
        return {TextEncoding::utf16_le, 2};
    }
    if (text.starts_with("\xFE\xFF")) {
        return {TextEncoding::utf16_be, 2};
    }
    return {};
}

std::string to_utf8(std::string_view text, TextEncoding encoding)
{
    if (encoding == TextEncoding::utf8) {
        return std::string(text);
    }
    auto const unit = [text, high = encoding == TextEncoding::utf16_be ? 0U : 1U](std::size_t at) -> char32_t {
        char32_t const upper = static_cast<unsigned char>(text[at + high]);
        return (upper << 8U) | static_cast<unsigned char>(text[at + 1 - high]);
    };
    std::string result;
    result.reserve(text.size());
    std::size_t at = 0;
    for (; at + 1 < text.size(); at += 2) {
        auto code = unit(at);
        bool const leads = code >= 0xD800 && code < 0xDC00;
        auto const next = leads && at + 3 < text.size() ? unit(at + 2) : 0;
        if (next >= 0xDC00 && next < 0xE000) {
            code = 0x10000 + ((code - 0xD800) << 10U) + (next - 0xDC00);
            at += 2;
        } else if (code >= 0xD800 && code < 0xE000) {
            code = k_replacement;
        }
        append_utf8(result, code);
    }
    if (at < text.size()) { // half a character
        append_utf8(result, k_replacement);
    }
    return result;
}

std::string saved_text(std::string text)
{
    auto const mark = byte_order_mark(text);
    return mark.size == 0 ? std::move(text) : to_utf8(std::string_view(text).substr(mark.size), mark.encoding);
}

} // namespace rmqha::base
