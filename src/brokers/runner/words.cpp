#include "runner/words.hpp"

#include "base/broker_tool.hpp"
#include "base/error.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;

namespace {

/// /usr/lib/rabbitmq/bin is where a package's wrapper finds the tools. Erlang reads arguments by the locale.
constexpr auto* k_bypass_wrapper =
    R"sh(if [ "$(id -u)" = 0 ] && [ -d /usr/lib/rabbitmq/bin ]; then set -- runuser -u rabbitmq -- "$@"; fi; )sh"
    R"(LC_ALL=C.UTF-8 PATH=$PATH:/usr/sbin exec "$@")";

/// Other commands stay as they are, so that a sudoers rule for the tools alone is enough for ordinary names.
std::vector<std::string> bypassing_wrapper(std::vector<std::string> argv)
{
    auto const is_safe = [](std::string const& word) {
        return base::survives_wrapper(word) &&
               std::ranges::all_of(word, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
    };
    auto const tool = argv.at(0) == "env" ? std::ranges::find_if(argv, is_broker_tool) : argv.begin();
    if (tool != argv.end() && is_broker_tool(*tool) && !std::all_of(tool, argv.end(), is_safe)) {
        argv.insert(argv.begin(), {"sh", "-c", k_bypass_wrapper, "sh"});
    }
    return argv;
}

} // namespace

std::vector<std::string> parse_words(std::string const& text, std::string const& place)
{
    auto const refuse = [&](std::string const& reason, base::Advice const& hint) {
        throw Error(ExitCode::usage, fmt::format("{}: {}", place, reason), hint);
    };
    std::vector<std::string> words;
    bool in_word = false;
    char quote = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        char const c = text[i];
        bool const blank = c == ' ' || c == '\t' || c == '\n';
        if (quote == 0 && blank) {
            in_word = false;
            continue;
        }
        if (!std::exchange(in_word, true)) {
            words.emplace_back();
        }
        if (quote != 0 ? c == quote : c == '\'' || c == '"') {
            quote = quote == 0 ? c : char(0);
        } else if (c == '\\' && quote != '\'' && i + 1 < text.size()) {
            words.back() += text[++i];
        } else if (quote != '\'' && std::string_view(quote == 0 ? "|&;<>()$`*?" : "$`").contains(c)) {
            refuse(fmt::format("\"{}\" has a meaning only in a shell, and this command is run without one", c),
                   "Quote it ('...') to use it as it is, or put the command into a script.");
        } else {
            words.back() += c;
        }
    }
    if (quote != 0) {
        refuse(fmt::format("the closing quote {} is missing", quote), "Add it, or write \\ before the first one.");
    }
    if (words.empty() || words.front().empty()) {
        refuse("names no program", "Give a command with its arguments: 'service rabbitmq-server start'");
    }
    return words;
}

std::vector<std::string> words_for(std::vector<std::string> words, std::string const& node)
{
    std::array<std::pair<std::string_view, std::string>, 2> const values{
        {{"{node}", node}, {"{host}", node.substr(node.find('@') + 1)}}};
    for (auto& word : words) {
        std::string filled;
        for (std::size_t i = 0; i < word.size();) {
            std::size_t const before = i;
            for (auto const& [name, value] : values) {
                if (i == before && word.compare(i, name.size(), name) == 0) {
                    filled += value;
                    i += name.size();
                }
            }
            if (i == before) {
                filled += word[i++];
            }
        }
        word = std::move(filled);
    }
    return words;
}

std::vector<std::string> asking(std::string const& node, std::vector<std::string> argv)
{
    if (is_broker_tool(argv.at(0)) && node.contains('@')) {
        argv.insert(argv.begin() + 1, {"-n", node});
    }
    return bypassing_wrapper(std::move(argv));
}

} // namespace rmqha::runner
