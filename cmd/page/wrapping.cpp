#include "cmd/page/parts.hpp"

#include "base/advice.hpp"
#include "output/text.hpp"

#include <algorithm>

namespace rmqha::cmd {
namespace {

std::string wrapped_words(std::vector<std::string> const& words, int width, std::size_t indent)
{
    int const margin = static_cast<int>(indent);
    std::string result;
    int column = margin;
    for (auto const& word : words) {
        int const length = output::display_width(word);
        if (&word != words.data()) {
            bool const fits = column + 1 + length <= width;
            result += fits ? " " : "\n" + std::string(indent, ' ');
            column = fits ? column + 1 : margin;
        }
        result += word;
        column += length;
    }
    return result;
}

std::vector<std::string> escaped_words(base::Advice const& text)
{
    auto words = text.unbreakable_words();
    std::ranges::transform(words, words.begin(), [](std::string const& word) { return output::escaped(word); });
    return words;
}

} // namespace

std::string escaped_and_wrapped(base::Advice const& text, int width, std::size_t indent)
{
    return wrapped_words(escaped_words(text), width, indent);
}

std::string wrapped(base::Advice const& text, int width, std::size_t indent)
{
    return wrapped_words(text.unbreakable_words(), width, indent);
}

std::string next_step_lines(base::Advice const& remedy, int width, std::size_t indent)
{
    if (remedy.empty()) {
        return {};
    }
    auto words = escaped_words(remedy);
    if (remedy.begins_with_command() && static_cast<int>(indent) + 2 + output::display_width(words.front()) > width) {
        words.front().insert(0, "→ next: "); // it would not fit on a line of its own either
    } else {
        words.insert(words.begin(), "→ next:");
    }
    return std::string(indent, ' ') + wrapped_words(words, width, indent + 2) + "\n";
}

std::string entry_lines(FindingEntry const& entry, output::Layout const& layout)
{
    auto text = output::styled(entry.label, entry.style, layout.color) +
                std::string(entry.indent - std::min(entry.indent - 1, entry.label.size()), ' ') +
                escaped_and_wrapped(entry.text, layout.width, entry.indent) + "\n";
    for (auto const& detail : entry.details) {
        text +=
            std::string(entry.indent, ' ') + escaped_and_wrapped("- " + detail, layout.width, entry.indent + 2) + "\n";
    }
    return text + next_step_lines(entry.remedy, layout.width, entry.indent);
}

} // namespace rmqha::cmd
