#include "cmd/cli/completion_keys.hpp"

#include "config/option.hpp"
#include "policy/key.hpp"
#include "setup/assignment.hpp"

namespace rmqha::cmd {

Described keys_of(std::string const& command, std::string const& first_argument)
{
    Described keys;
    if (auto const* const kind = command.starts_with("setup.") ? setup::find_kind(first_argument) : nullptr) {
        keys = setup::assignable_keys(*kind);
        std::erase_if(keys, [](auto const& one) { return one.first.ends_with(".NAME"); });
    } else if (command == "policy.set") {
        for (auto const& key : policy::keys()) {
            keys.emplace_back(key.name, key.words);
        }
    } else if (command == "context.set") {
        for (auto const* const table : {&config::options(), &config::threshold_options()}) {
            for (auto const& option : *table) {
                keys.emplace_back(option.name, option.help);
            }
        }
    }
    return keys;
}

bool names_file(std::string const& word)
{
    auto const key = word.substr(0, word.find('='));
    auto const* const setting = config::find_option(key);
    return key != word && setting != nullptr && setting->metavar == "FILE"; // password_file is one in `setup`, too
}

Described kinds_of(std::string const& command)
{
    bool const lists = command == "setup.list";
    Described kinds;
    for (auto const& kind : setup::named_kinds()) {
        kinds.emplace_back(std::string(kind.word) + (lists || kind.is_limits ? "s" : ""), "");
    }
    if (lists) {
        kinds.emplace_back("links", "");
    }
    return kinds;
}

} // namespace rmqha::cmd
