#include "cmd/cli/stray_word.hpp"

#include "cmd/cli/tree.hpp"

#include "policy/key.hpp"
#include "topology/accept_keys.hpp"
#include "transfer/selection.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::cmd {
namespace {

bool is_pair(std::string const& text)
{
    auto const end = text.find_first_of("= {\"<");
    return end > 0 && end != std::string::npos && text[end] == '=';
}

bool looks_like_value(StrayWord const& stray)
{
    if (stray.option == "--where") {
        auto const word = transfer::folded(stray.word);
        return word == "and" || word == "or" || transfer::is_condition(stray.word) ||
               (stray.splits_arguments && stray.argument == "QUEUE");
    }
    if (stray.option == "--accept") {
        return std::ranges::count(topology::k_accept_keys, stray.word) > 0 || policy::find_key(stray.word) != nullptr;
    }
    if (stray.option == "--add" || stray.option == "--drop") {
        return false; // policy set knows whether the pattern would change
    }
    return is_pair(stray.value) ? is_pair(stray.word) : stray.splits_arguments;
}

} // namespace

void StrayWord::refuse() const
{
    throw base::Error(base::ExitCode::usage,
                      fmt::format(R"({} takes one value, so "{}" counts as {})", option, word, argument),
                      fmt::format("For another value, repeat {0}. If it is {1}, put it before {0}.", option, argument));
}

std::vector<StrayWord> stray_words(Command command)
{
    std::vector<StrayWord> found;
    std::map<CLI::Option const*, std::size_t> seen;
    std::optional<StrayWord> pending;
    bool has_argument = false;
    for (auto const* const option : command.app().parse_order()) {
        auto const place = seen[option]++;
        auto const word = place < option->results().size() ? option->results()[place] : "";
        if (option->get_positional()) {
            if (pending && option->get_type_name() != k_command_line) {
                pending->argument = typed_name(*option);
                pending->word = word;
                found.push_back(*pending);
            }
            has_argument = true;
        }
        pending.reset();
        if (!option->get_positional() && option->get_items_expected_max() > 1) {
            pending = {.option = typed_name(*option),
                       .value = word,
                       .argument = {},
                       .word = {},
                       .splits_arguments = has_argument};
        }
    }
    return found;
}

void refuse_stray_words(Command command)
{
    for (auto const& stray : stray_words(command)) {
        if (looks_like_value(stray)) {
            stray.refuse();
        }
    }
}

} // namespace rmqha::cmd
