#include "incident/log_files.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace rmqha::incident {
namespace {

/// logrotate adds ".1", ".2.gz" or "-20260131"; RabbitMQ itself ".0".
bool is_rotated(std::string const& path, std::string const& log)
{
    return path.starts_with(log) && path.find_first_of(".-", log.size()) == log.size() &&
           path.find_first_of("0123456789", log.size()) == log.size() + 1;
}

} // namespace

std::vector<std::string> listing_command(runner::Places const& places)
{
    std::vector<std::string> argv{"find", "-L"};
    if (!places.log_is_journal) {
        argv.push_back(std::filesystem::path(places.log).parent_path());
    }
    argv.insert(argv.end(), places.outputs.begin(), places.outputs.end());
    // BusyBox has no -printf.
    argv.insert(argv.end(), {"-maxdepth", "1", "-type", "f", "-exec", "stat", "-Lc", "%Y %s %n", "{}", "+"});
    return argv;
}

std::vector<LogFile> files_in(std::string const& listing)
{
    std::vector<LogFile> files;
    std::istringstream lines(listing);
    LogFile file;
    for (std::int64_t seconds = 0; lines >> seconds >> file.size >> std::ws && std::getline(lines, file.path);) {
        file.path = std::filesystem::path(file.path).lexically_normal();
        file.written = logs::Time(std::chrono::seconds(seconds + 1)); // stat rounds down
        files.push_back(file);
    }
    return files;
}

LogChoice choice_of(std::vector<LogFile> files, std::string const& log, LogExtent const& extent, logs::Time now)
{
    constexpr std::uint64_t k_compression = 10;
    std::string const path = std::filesystem::path(log).lexically_normal();
    std::erase_if(files, [&](LogFile const& file) {
        return file.size == 0 || (file.path != path && !is_rotated(file.path, path));
    });
    std::ranges::sort(files, [&](LogFile const& one, LogFile const& other) { // within a second, ".1" is newer than ".2"
        return std::tuple(one.path == path, one.written, other.path) >
               std::tuple(other.path == path, other.written, one.path);
    });
    LogChoice choice;
    auto left = extent.bytes;
    for (auto const& file : files) {
        choice.written = choice.written.value_or(file.written);
        choice.reaches_back = file.path != path && file.written < extent.since;
        bool const is_old = !extent.since && extent.bytes == UINT64_MAX && file.written < now - std::chrono::hours(24);
        bool const is_gzip = file.path.ends_with(".gz");
        bool const is_readable = file.path == path || is_gzip || (file.path.back() >= '0' && file.path.back() <= '9');
        if (left == 0 || choice.reaches_back || !is_readable || (is_old && !choice.files.empty())) {
            choice.reaches_back = choice.reaches_back && left > 0;
            break;
        }
        choice.files.insert(choice.files.begin(), {file.path, is_gzip ? UINT64_MAX : left});
        left -= left == UINT64_MAX ? 0 : std::min(left, file.size * (is_gzip ? k_compression : 1));
    }
    return choice;
}

} // namespace rmqha::incident
