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

bool looks_like_value(StrayWord const& stray)
{
    if (stray.option == "--where") {
        auto const word = transfer::folded(stray.word);
        return word == "and" || word == "or" || transfer::is_condition(stray.word) ||
               (stray.splits_arguments && stray.argument == "QUEUE");
    }
    return stray.option == "--accept" &&
           (std::ranges::count(topology::k_accept_keys, stray.word) > 0 || policy::find_key(stray.word) != nullptr);
}

std::string text_of(StrayWord const& stray)
{
    return fmt::format(R"({} takes one value, so "{}" counts as {})", stray.option, stray.word, stray.argument);
}

std::string advice_on(StrayWord const& stray)
{
    return fmt::format("For another value, repeat {0}. If it is {1}, put it before {0}", stray.option, stray.argument);
}

} // namespace

void StrayWord::refuse() const
{
    throw base::Error(base::ExitCode::usage, text_of(*this), advice_on(*this) + ".");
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

void check_stray_words(Context& context, Command command)
{
    for (auto const& stray : stray_words(command)) {
        auto const is_pair = [](std::string const& text) {
            auto const end = text.find_first_of("= {\"<");
            return end > 0 && end != std::string::npos && text[end] == '=';
        };
        if (looks_like_value(stray)) {
            stray.refuse();
        }
        if (stray.option == "--add" || stray.option == "--drop") {
            continue; // policy set knows whether the pattern would change
        }
        if (stray.splits_arguments || (is_pair(stray.value) && is_pair(stray.word))) {
            context.console.warn(fmt::format("{}. {}", text_of(stray), advice_on(stray)));
        }
    }
}

} // namespace rmqha::cmd
