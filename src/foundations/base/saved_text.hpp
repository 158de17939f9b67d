#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace rmqha::base {

// Text as editors, PowerShell and spreadsheets save it.

enum class TextEncoding { utf8, utf16_le, utf16_be };

/// What a text begins with that says how it is written.
struct ByteOrderMark {
    TextEncoding encoding = TextEncoding::utf8;
    std::size_t size = 0; ///< bytes; 0: the text has none
};
ByteOrderMark byte_order_mark(std::string_view text);

/// Text without a byte-order mark, as UTF-8. What is no character of UTF-16 becomes U+FFFD.
std::string to_utf8(std::string_view text, TextEncoding encoding);

/// A text without its byte-order mark, as UTF-8. One that has no such mark stays as it is, whatever its bytes are.
std::string saved_text(std::string text);

} // namespace rmqha::base
