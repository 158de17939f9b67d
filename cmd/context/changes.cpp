#include "cmd/context/changes.hpp"

#include "base/error.hpp"
#include "base/shell.hpp"
#include "base/spelling.hpp"
#include "config/edit.hpp"
#include "config/home_path.hpp"
#include "health/silence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace rmqha::cmd {

namespace {

namespace fs = std::filesystem;
using base::Error;
using base::ExitCode;
using config::ContextEntry;
using config::Values;

std::string option_name(std::string const& key)
{
    if (config::find_option(key) != nullptr) {
        return key;
    }
    std::vector<std::string> known;
    for (auto const* table : {&config::options(), &config::threshold_options()}) {
        std::ranges::transform(*table, std::back_inserter(known), &config::Option::name);
    }
    throw Error(ExitCode::usage, fmt::format("unknown setting \"{}\"", key),
                fmt::format("Settings of a context: {}.{}", fmt::join(known, ", "),
                            key == "host" || key == "port" ? " Name a host with node=HOST:PORT."
                                                           : base::did_you_mean(key, known)));
}

Values changes_of(std::vector<std::string> const& words)
{
    Values changes;
    for (auto const& word : words) {
        auto const equals = word.find('=');
        if (equals == 0 || equals == std::string::npos) {
            throw Error(ExitCode::usage, fmt::format("\"{}\": expected KEY=VALUE", word),
                        "For example node=rabbit1 or heartbeat=30s. KEY= removes a setting.");
        }
        auto const name = option_name(word.substr(0, equals));
        auto value = word.substr(equals + 1);
        auto const* const option = config::find_option(name);
        if (option != nullptr && option->metavar == "FILE" && !value.empty() && value != "-") {
            value = fs::absolute(config::with_home(value))
                        .string(); // in the file it would be relative to that file's folder
        }
        auto& values = changes[name];
        bool const repeated = !values.empty() && (option == nullptr || !option->repeatable);
        if (repeated) {
            throw Error(ExitCode::usage, fmt::format("{}: given twice", name), "Give it once.");
        }
        if (!value.empty()) {
            values.push_back(std::move(value));
        }
    }
    return changes;
}

/// Reads each value as `resolve` does, naming the key alone.
void check(Values const& changes)
{
    for (auto const& [name, values] : changes) {
        if (name == "silence") {
            health::parse_silences(values);
        }
        if (!values.empty() && name != "key") { // a key is only checked together with its certificate
            config::resolve(
                {{.kind = config::SourceKind::environment, .values = {{name, values}}, .origin = name, .lines = {}}});
        }
    }
}

} // namespace

Values context_changes(std::vector<std::string> const& words)
{
    auto changes = changes_of(words);
    check(changes);
    return changes;
}

void warn_of_dropped_silences(output::Console& console, ContextEntry const& before, Values const& changes)
{
    auto const old = before.source.values.find("silence");
    auto const given = changes.find("silence");
    if (old == before.source.values.end() || given == changes.end() || given->second.empty()) {
        return;
    }
    std::vector<std::string> dropped;
    for (auto const& silence : old->second) {
        if (std::ranges::count(given->second, silence) == 0) {
            dropped.push_back("silence=" + silence);
        }
    }
    if (!dropped.empty()) {
        console.warn("this replaces the whole list of silences; to keep the earlier ones, repeat it with " +
                     base::shell_line(dropped));
    }
}

void refuse_two_clusters(ContextEntry const& changed, Values const& changes)
{
    auto const& values = changed.source.values;
    bool const one_changes = changes.contains("node") != changes.contains("uri");
    if (one_changes && values.contains("node") && values.contains("uri")) {
        auto const* const other = changes.contains("node") ? "uri" : "node";
        throw Error(ExitCode::usage,
                    fmt::format("context \"{}\": its {} setting would still point to other nodes", changed.name, other),
                    fmt::format("Remove it with {}= in the same command.", other));
    }
}

} // namespace rmqha::cmd
