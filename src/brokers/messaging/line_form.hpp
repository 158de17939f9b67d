#pragma once

// Internal to src/messaging.

#include "base/saved_text.hpp"

#include <string>
#include <string_view>

namespace rmqha::messaging {

/// How an input of lines was saved, as its beginning shows: with a byte-order mark, in UTF-16, with Windows line ends.
/// None of that is part of a message. Other bytes stay as they are. Not thread-safe.
class LineForm {
public:
    struct End {
        std::size_t at = std::string_view::npos; ///< npos: the line does not end here
        std::size_t size = 0;                    ///< of the line end
    };

    /// What the input begins with; told again with more of it until the first line has ended.
    void begins_with(std::string_view text) { m_mark = base::byte_order_mark(text); }
    void first_line(std::string_view line);

    /// The end of the line that `text` begins with. There is none before `from`.
    End end_of(std::string_view text, std::size_t from) const;
    std::size_t mark_size() const { return m_mark.size; }
    /// Puts a line, without its end, into `body` as a message has it.
    void read(std::string_view line, bool first, std::string& body) const;

    /// What is not part of the messages, in words; empty when there is nothing.
    std::string left_out() const;

private:
    bool wide() const { return m_mark.encoding != base::TextEncoding::utf8; }

    base::ByteOrderMark m_mark;
    bool m_windows = false; ///< lines end in CR LF
};

} // namespace rmqha::messaging
