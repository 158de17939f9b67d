#include "cmd/cli/baseline.hpp"

#include "cmd/cli/options.hpp"

#include "health/baseline_file.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {
namespace {

auto add_reading_options(Command command, BaselineOptions& options)
{
    auto const path = command
                          .add_text("--baseline", options.path, "FILE",
                                    "count the warnings in this file as known, until they get worse")
                          .refuse_empty();
    auto const off =
        command.add_flag("--no-baseline", options.is_off, "ignore the baseline of the context").excludes(path);
    return std::pair(path, off);
}

} // namespace

void add_baseline_options(Command command, BaselineOptions& options)
{
    add_reading_options(command, options);
}

void add_baseline_options(Command command, BaselineOptions& options, std::string const& what)
{
    auto const [path, off] = add_reading_options(command, options);
    command
        .add_text("--write-baseline", options.to_write, "FILE",
                  fmt::format("accept {}: write them to this TOML file, for --baseline", what))
        .refuse_empty()
        .excludes(path)
        .excludes(off);
}

std::shared_ptr<health::Baseline const> baseline_of(config::Settings const& settings, BaselineOptions const& options)
{
    auto const& path = options.path.empty() ? settings.baseline : options.path;
    if (path.empty() || options.is_off || !options.to_write.empty()) {
        return nullptr;
    }
    return std::make_shared<health::Baseline>(health::read_baseline(path));
}

std::vector<std::string> save_baseline(Context& context, std::string const& path, health::BaselineUpdate const& update)
{
    if (!context.dry_run()) {
        health::write_baseline(path, update.baseline);
    }
    auto notes = update.notes;
    notes.front() = fmt::format("{} {}: {}", context.dry_run() ? "would write" : "wrote", path, notes.front());
    return notes;
}

} // namespace rmqha::cmd
