#include "cmd/page/parts.hpp"

#include "base/remedy.hpp"
#include "output/text.hpp"

#include <algorithm>

namespace rmqha::cmd {

std::string wrapped(std::string const& text, int width, std::size_t indent)
{
    int const margin = static_cast<int>(indent);
    std::string result;
    int column = margin;
    for (std::size_t at = 0; at <= text.size();) {
        auto const command = base::command_size(std::string_view(text).substr(at));
        std::size_t const end = std::min(text.find(' ', at + command), text.size());
        std::string const word = text.substr(at, end - at);
        int const length = output::display_width(word);
        bool const stays_with_label =
            command > 0 && std::string_view(text).substr(0, at) == "→ next: " && margin + length > width;
        if (at > 0 && column + 1 + length > width && !stays_with_label) {
            result += "\n" + std::string(indent, ' ');
            column = margin;
        } else if (at > 0) {
            result += ' ';
            ++column;
        }
        result += word;
        column += length;
        at = end + 1;
    }
    return result;
}

} // namespace rmqha::cmd
