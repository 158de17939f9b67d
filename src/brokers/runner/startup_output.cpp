#include "runner/startup_output.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

namespace rmqha::runner {
namespace {

using OutputLines = std::vector<std::string>;

constexpr std::ptrdiff_t k_excerpt_lines = 12;

OutputLines split_output(std::string const& text)
{
    OutputLines lines;
    std::istringstream stream(text);
    for (std::string line; std::getline(stream, line);) {
        for (auto at = line.find("\x1B["); at != std::string::npos; at = line.find("\x1B[", at)) { // colours
            line.erase(at, std::min(line.find('m', at), line.size()) + 1 - at);
        }
        lines.push_back(line.substr(0, line.find_last_not_of(" \r") + 1));
    }
    return lines;
}

/// The text of "TIME [error] <0.144.0> text"; nothing for any other line.
std::optional<std::string> logged_error(std::string const& line)
{
    auto const level = line.find(" [error] <");
    if (level == std::string::npos) {
        return std::nullopt;
    }
    auto const end = line.find("> ", level);
    return end == std::string::npos ? "" : line.substr(end + 2);
}

bool is_end_of_start(std::string const& line)
{
    return line.starts_with("Crash dump is being written") || line.contains(" completed with ");
}

std::string final_lines(std::string const& text)
{
    auto lines = split_output(text);
    std::erase(lines, "");
    auto const count = std::min(std::ssize(lines), k_excerpt_lines / 2);
    return fmt::format("{}", fmt::join(lines.end() - count, lines.end(), "\n"));
}

} // namespace

std::string boot_failure_in(std::string const& output)
{
    auto lines = split_output(output);
    auto const has_started = [](std::string const& line) { return line.contains("Starting broker... completed"); };
    if (std::ranges::any_of(lines, [](auto const& line) { return logged_error(line) == "BOOT FAILED"; })) {
        // The journal also has the report as it went to standard error, in between.
        std::erase_if(lines, [&](auto const& line) { return !logged_error(line) && !has_started(line); });
    }
    auto const last = std::find_if(lines.rbegin(), lines.rend(), [&](std::string const& line) {
        return line.ends_with("BOOT FAILED") || has_started(line);
    });
    if (last == lines.rend() || !last->ends_with("BOOT FAILED")) {
        return {};
    }
    auto const message = [](std::string const& line) { return logged_error(line).value_or(line); };
    OutputLines excerpt;
    auto before = std::next(last);
    if (before != lines.rend() && message(*before).empty()) { // the report begins with an empty line
        ++before;
    }
    for (; before != lines.rend() && std::ssize(excerpt) < k_excerpt_lines; ++before) {
        auto const error = logged_error(*before).value_or("");
        if (error.empty()) {
            break;
        }
        excerpt.insert(excerpt.begin(), error);
    }
    auto const report = std::prev(last.base());
    for (auto line = report; line != lines.end() && line - report < k_excerpt_lines && !message(*line).empty();
         ++line) {
        excerpt.push_back(message(*line));
    }
    return fmt::format("{}", fmt::join(excerpt, "\n"));
}

std::string last_run_in(std::string const& output)
{
    auto lines = split_output(output);
    std::erase_if(lines, [](std::string const& line) { return line.starts_with("[os_mon]"); }); // they end last
    auto const last = std::find_if(lines.rbegin(), lines.rend(), [](auto const& line) { return !line.empty(); });
    auto const earlier = std::find_if(last == lines.rend() ? last : std::next(last), lines.rend(),
                                      [](auto const& line) { return is_end_of_start(line); });
    return fmt::format("{}\n", fmt::join(earlier.base(), lines.end(), "\n"));
}

std::string last_words_in(std::string const& output)
{
    auto const failure = boot_failure_in(output);
    return failure.empty() ? final_lines(output) : failure;
}

std::optional<std::string> log_file_in(std::string_view output)
{
    constexpr std::string_view k_label = "\n  Logs: ";
    auto const banner = output.rfind(k_label);
    output.remove_prefix(banner == std::string_view::npos ? 0 : banner + k_label.size());
    if (output.contains("[info]") || output.contains(R"("info")")) {
        return "";
    }
    if (banner == std::string_view::npos) {
        return std::nullopt;
    }
    std::istringstream destinations(std::string(output.substr(0, output.find("Config file"))));
    for (std::string line; std::getline(destinations >> std::ws, line);) {
        line.erase(line.find_last_not_of('\r') + 1);
        if (line.starts_with('/') && !line.ends_with("_upgrade.log")) {
            return line;
        }
    }
    return "";
}

std::string read_startup_output(Runner& runner, std::string const& node, Places const& places, base::TimePoint deadline,
                                base::Stop const& stop)
{
    constexpr std::uint64_t k_output_size = 32768; // a crash report alone has some kilobytes
    auto const output_of = [&](std::vector<std::string> argv) {
        try {
            return runner.run(node, {.argv = std::move(argv), .input = {}, .deadline = deadline}, stop).output;
        } catch (base::Error const&) { // the caller has other evidence
            return std::string();
        }
    };
    std::vector<FileEnd> files;
    if (auto find = places.outputs; !find.empty()) {
        find.insert(find.begin(), "find");
        find.insert(find.end(), {"-mmin", "-10", "-size", "+0"});
        for (auto const& file : split_output(output_of(find))) {
            files.push_back({file, k_output_size});
        }
    }
    std::string text;
    for (auto const& read : files.empty() ? std::vector<FileText>() : runner.read_all(node, files, deadline, stop)) {
        if (auto const* const all = std::get_if<std::string>(&read); all != nullptr && boot_failure_in(text).empty()) {
            text = last_run_in(*all);
        }
    }
    if (text.empty() && places.unit_has_journal) { // by this field, systemd's own lines are left out
        auto const unit = "_SYSTEMD_UNIT=" + places.unit + (places.unit.ends_with(".service") ? "" : ".service");
        // Without -r, some releases print the first lines since that time, and not the last.
        auto lines = split_output(output_of({"journalctl", "-qar", "-o", "cat", "--since=-10min", "-n", "300", unit}));
        std::ranges::reverse(lines);
        text = last_run_in(fmt::format("{}", fmt::join(lines, "\n")));
    }
    return text;
}

} // namespace rmqha::runner
