#pragma once

#include "config/settings.hpp"
#include "health/baseline.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rmqha::cmd {

class Command;
class Context;

struct BaselineOptions {
    std::string path;
    bool is_off = false;
    std::string to_write;
};

/// --baseline and --no-baseline. `options` must live as long as the option tree.
void add_baseline_options(Command command, BaselineOptions& options);
/// The same with --write-baseline, which accepts `what`.
void add_baseline_options(Command command, BaselineOptions& options, std::string const& what);

/// That of the options, else that of the context; null if there is none, or a new one is to be written.
std::shared_ptr<health::Baseline const> baseline_of(config::Settings const& settings, BaselineOptions const& options);

/// Writes it, unless this is a dry run, and returns what to tell the user. Throws Error(unavailable).
std::vector<std::string> save_baseline(Context& context, std::string const& path, health::BaselineUpdate const& update);

} // namespace rmqha::cmd
