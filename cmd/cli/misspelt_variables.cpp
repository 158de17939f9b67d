#include "cmd/cli/misspelt_variables.hpp"

#include "cmd/cli/tree.hpp"

#include "base/spelling.hpp"

#include <fmt/format.h>

#include <string_view>

namespace rmqha::cmd {

std::vector<std::string> misspelt_variables(CLI::App& root, char const* const* environment)
{
    constexpr std::string_view k_prefix = "RMQHA_";
    std::vector<std::string> given;
    for (; *environment != nullptr; ++environment) {
        std::string_view const entry = *environment;
        if (entry.starts_with(k_prefix)) {
            given.emplace_back(entry.substr(k_prefix.size(), entry.find('=') - k_prefix.size()));
        }
    }
    if (given.empty()) {
        return given;
    }
    std::vector<std::string> known{"CONTEXT", "CONFIG", "PASSWORD", "DRY_RUN", "YES", "WAIT_FOR_BROKER"};
    auto const add = [&](std::string const& option) {
        known.push_back(config::variable_name(option).substr(k_prefix.size()));
    };
    for (auto const* const table : {&config::options(), &config::threshold_options()}) {
        for (auto const& option : *table) {
            add(option.name);
        }
    }
    for (auto const& [command, options] : vocabulary_of(root)) {
        for (auto const& option : options) {
            add(command == k_output_table ? option : fmt::format("{}.{}", command, option));
        }
    }
    std::vector<std::string> warnings;
    for (auto const& name : given) {
        auto const meant = base::nearest_word(name, known);
        if (meant && *meant != name && meant->size() <= name.size() + 2) { // not one that only begins so
            warnings.push_back(fmt::format("{0}{1} is ignored: no option has this name; did you mean {0}{2}?", k_prefix,
                                           name, *meant));
        }
    }
    return warnings;
}

} // namespace rmqha::cmd
