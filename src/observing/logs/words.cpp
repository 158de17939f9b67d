#include "logs/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace rmqha::logs {
namespace {

bool ends_a_name(char letter)
{
    constexpr std::string_view k_delimiters = " \t\r\n'\"`[]{}()<>,;:=|/\\";
    return k_delimiters.find(letter) != std::string_view::npos || static_cast<unsigned char>(letter) < ' ';
}

} // namespace

std::vector<std::string> node_names(std::string_view text, std::size_t most)
{
    constexpr std::size_t k_longest = 512; // an Erlang atom has 255 letters
    std::vector<std::string> names;
    for (auto at = text.find('@'); at != std::string_view::npos && names.size() < most; at = text.find('@', at + 1)) {
        auto from = at;
        while (from > 0 && at - from < k_longest && !ends_a_name(text[from - 1])) {
            --from;
        }
        auto to = at + 1;
        while (to < text.size() && to - at < k_longest && !ends_a_name(text[to])) {
            ++to;
        }
        while (to > at + 1 && text[to - 1] == '.') { // the sentence's
            --to;
        }
        if (from < at && to > at + 1) {
            names.emplace_back(text.substr(from, to - from));
        }
    }
    return names;
}

std::string_view between(std::string_view text, std::string_view before, std::string_view after)
{
    auto const from = text.find(before);
    if (from == std::string_view::npos) {
        return {};
    }
    text.remove_prefix(from + before.size());
    return text.substr(0, text.find(after));
}

std::string queue_label(std::string_view text)
{
    constexpr std::string_view k_vhost = "' in vhost '";
    auto const open = text.find("ueue '");
    auto const vhost = text.find(k_vhost);
    if (open == std::string_view::npos || vhost == std::string_view::npos || open > vhost) {
        return {};
    }
    auto const name_at = open + 6;
    auto const after = text.substr(vhost + k_vhost.size());
    return fmt::format("queue \"{}\" in vhost \"{}\"", text.substr(name_at, vhost - name_at),
                       after.substr(0, after.find('\'')));
}

std::string client_address(std::string_view head)
{
    auto const arrow = head.find(" -> ");
    auto const open = arrow == std::string_view::npos ? arrow : head.rfind('(', arrow);
    if (open == std::string_view::npos) {
        return {};
    }
    auto const address = head.substr(open + 1, arrow - open - 1);
    return std::string(address.substr(0, address.rfind(':')));
}

std::string first_words(std::string_view text, std::size_t longest)
{
    std::string words;
    bool begun = false;
    while (!text.empty() && words.size() < longest) {
        auto const line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        begun = begun || std::any_of(line.begin(), line.end(), [](unsigned char c) { return std::isalnum(c) != 0; });
        for (auto const letter : begun ? line.substr(0, 4 * longest) : "") {
            bool const blank = letter == ' ' || letter == '\t' || letter == '\r';
            if (!blank || (!words.empty() && words.back() != ' ')) {
                words += blank ? ' ' : letter;
            }
        }
        if (!words.empty() && words.back() != ' ') {
            words += ' ';
        }
    }
    if (words.size() > longest + 1) {
        words.resize(longest - 3);
        return words + "...";
    }
    if (!words.empty()) {
        words.pop_back();
    }
    return words;
}

std::string_view quoted_path(std::string_view text)
{
    auto const path = between(text, "\"/", "\"");
    return path.empty() || path.find('\n') != std::string_view::npos
               ? std::string_view()
               : std::string_view(path.data() - 1, path.size() + 1);
}

std::string joined(std::vector<std::string> const& words)
{
    return fmt::format("{}", fmt::join(words, ", "));
}

} // namespace rmqha::logs
