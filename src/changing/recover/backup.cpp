#include "recover/backup.hpp"

#include "base/last_line.hpp"
#include "base/units.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <sstream>

namespace rmqha::recover {
namespace {

using CommandWords = std::vector<std::string>;

/// The number in that column of the last line; nothing if there is none.
std::optional<std::uint64_t> kibibytes_in(std::string const& output, int column)
{
    std::istringstream words(base::last_line(output));
    std::string word;
    for (int i = 0; i <= column; ++i) {
        word.clear();
        words >> word;
    }
    auto const number = base::parse_integer(word, 0, INT64_MAX / 1024);
    return number ? std::optional(static_cast<std::uint64_t>(*number)) : std::nullopt;
}

bool only_vanished_files(base::Finished const& finished, std::string const& directory)
{
    std::istringstream lines(finished.errors);
    for (std::string line; std::getline(lines, line);) {
        if (!line.ends_with("No such file or directory") || !line.contains(directory + "/")) {
            return false;
        }
    }
    return !finished.errors.empty();
}

} // namespace

procedure::Command move_data_aside(Node const& node, std::string const& stamp)
{
    auto const& data = node.places.data;
    return {.node = node.name, .what = CommandWords{"mv", "-T", data, data + "." + stamp}, .offline = true};
}

procedure::Command backup_command(Node const& node, std::string const& stamp)
{
    auto const& data = node.places.data;
    return {.node = node.name,
            .what = CommandWords{"cp", "-aT", data, data + "." + stamp},
            .time = std::chrono::hours(6),
            .offline = node.process == runner::ProcessState::stopped};
}

bool is_backup(procedure::Command const& command)
{
    auto const* const argv = std::get_if<CommandWords>(&command.what);
    return argv != nullptr && argv->size() == 4 && argv->at(0) == "cp" && argv->at(1) == "-aT";
}

std::optional<procedure::Stuck> take_backup(procedure::Command const& command, procedure::World const& world)
{
    auto const& node = command.node;
    auto const run = [&](CommandWords const& argv) {
        runner::Job const job{
            .argv = runner::in_english(argv), .input = {}, .deadline = world.clock.now() + command.time};
        return command.offline ? world.runner.run_offline(node, job, world.stop)
                               : world.runner.run(node, job, world.stop);
    };
    auto const& copy = std::get<CommandWords>(command.what);
    auto const& data = copy.at(2);
    auto const size = kibibytes_in(run({"du", "-sk", data}).output, 0);
    auto const free = kibibytes_in(run({"df", "-Pk", data}).output, 3);
    auto const* const remedy = "Make room there, or copy the directory elsewhere yourself and add --no-backup.";
    if (!size || !free) {
        return procedure::Stuck{node, fmt::format("cannot tell whether its disk has room for a copy of {}", data),
                                remedy};
    }
    constexpr std::uint64_t k_reserve = 100 * std::uint64_t{1024}; // twice the default of disk_free_limit
    if (*free < *size + k_reserve) {
        return procedure::Stuck{node,
                                fmt::format("no room for a copy of {}: it takes {}, and {} is free", data,
                                            base::format_size(*size * 1024), base::format_size(*free * 1024)),
                                remedy};
    }
    if (auto const copied = run(copy); !only_vanished_files(copied, data)) {
        runner::require_success(copied, node, copy, world.runner.describe(node, copy));
    }
    return std::nullopt;
}

} // namespace rmqha::recover
