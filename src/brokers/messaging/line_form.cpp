#include "messaging/line_form.hpp"

#include "base/utf8.hpp"

#include <algorithm>

namespace rmqha::messaging {

namespace {

/// Without control characters, as a binary message that only happens to end in a carriage return has them.
bool is_text(std::string_view line)
{
    return base::is_utf8(line) && std::ranges::none_of(line, [](unsigned char c) { return c < ' ' && c != '\t'; });
}

} // namespace

void LineForm::first_line(std::string_view line)
{
    std::string text;
    m_windows = false;
    read(line, true, text);
    m_windows = text.ends_with('\r') && is_text(std::string_view(text).substr(0, text.size() - 1));
}

LineForm::End LineForm::end_of(std::string_view text, std::size_t from) const
{
    if (!wide()) {
        return {text.find('\n', from), 1};
    }
    std::string_view const line_end(m_mark.encoding == base::TextEncoding::utf16_le ? "\n\0" : "\0\n", 2);
    auto at = text.find(line_end, from - from % 2);
    while (at != std::string_view::npos && at % 2 != 0) { // halves of two characters
        at = text.find(line_end, at + 1);
    }
    return {at, 2};
}

void LineForm::read(std::string_view line, bool first, std::string& body) const
{
    line.remove_prefix(first ? std::min(m_mark.size, line.size()) : 0);
    if (wide()) {
        body = base::to_utf8(line, m_mark.encoding);
    } else {
        body.assign(line);
    }
    if (m_windows && body.ends_with('\r')) {
        body.pop_back();
    }
}

std::string LineForm::left_out() const
{
    std::string const mark = wide() ? "UTF-16" : m_mark.size > 0 ? "a byte-order mark" : "";
    std::string const ends = m_windows ? "Windows line ends" : "";
    return mark + (mark.empty() || ends.empty() ? "" : " and ") + ends;
}

} // namespace rmqha::messaging
