#include "base/broker_tool.hpp"

#include "base/shell.hpp"

#include <algorithm>
#include <ranges>

namespace rmqha::base {

bool survives_wrapper(std::string_view argument)
{
    for (std::size_t i = 0; i < argument.size(); ++i) {
        char const c = argument[i];
        bool const is_last = i + 1 == argument.size();
        // Regular expressions pass: the shell keeps a final "$", and a backslash before an ordinary character.
        bool const escapes = c == '\\' && (is_last || std::string_view("$\"\\").contains(argument[i + 1]));
        if (c == '`' || (c == '$' && !is_last) || escapes || static_cast<unsigned char>(c) < ' ') {
            return false;
        }
    }
    return true;
}

std::vector<std::string> tool_argv(std::vector<std::string> const& command, std::vector<std::string> const& names)
{
    auto const looks_like_option = [](std::string const& word) { return word.starts_with('-'); };
    std::vector<std::string> argv;
    for (auto const& word : command) {
        if (!argv.empty() && (argv.back() == "-p" || argv.back() == "--vhost") && looks_like_option(word)) {
            argv.back() = "--vhost=" + word;
        } else {
            argv.push_back(word);
        }
    }
    if (std::ranges::any_of(names, looks_like_option)) {
        argv.emplace_back("--");
    }
    argv.insert(argv.end(), names.begin(), names.end());
    return argv;
}

Advice tool_line(std::vector<std::string> const& command, std::vector<std::string> const& names)
{
    auto const argv = tool_argv(command, names);
    auto words = argv | std::views::transform(shell_word) | std::ranges::to<std::vector>();
    if (!std::ranges::all_of(argv, survives_wrapper)) {
        words.emplace(words.begin(), k_as_broker_user);
    }
    return Advice::of_words(std::move(words));
}

} // namespace rmqha::base
