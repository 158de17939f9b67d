#include "runner/systemd_unit.hpp"

#include "base/error.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>

namespace rmqha::runner {
namespace {

/// systemd forgets this when the next run begins.
std::string unit_result(UnitProperties const& properties)
{
    auto result = property_of(properties, "Result");
    auto const status = property_of(properties, "ExecMainStatus");
    if (result == "exit-code" && status != "0") {
        return "exit status " + status;
    }
    if (result == "signal" || result == "core-dump") {
        return "signal " + status;
    }
    return result == "success" || result.empty() ? "" : fmt::format("the result \"{}\"", result);
}

} // namespace

std::vector<std::string> unit_status_command(std::string const& unit)
{
    return {"systemctl", "show",
            "--property=MainPID,LoadState,ActiveState,SubState,UnitFileState,Result,NRestarts,ExecMainStatus,"
            "ExecMainStartTimestampMonotonic,MemoryMax,MemoryLimit,EffectiveMemoryMax",
            unit};
}

UnitProperties unit_properties_in(std::string const& output, std::string const& node)
{
    UnitProperties properties;
    std::istringstream lines(output);
    for (std::string line; std::getline(lines, line);) {
        auto const equals = line.find('=');
        if (equals != std::string::npos && line.find(' ') > equals) {
            properties.emplace(line.substr(0, equals), line.substr(equals + 1));
        } else if (!line.empty()) {
            throw base::Error(
                base::ExitCode::unavailable,
                fmt::format("{}: a login on its host prints \"{}\" into the output; silence .bashrc there", node, line),
                "Make sure that .bashrc and other login scripts there print nothing without a terminal.");
        }
    }
    return properties;
}

std::string property_of(UnitProperties const& properties, std::string const& name)
{
    auto const found = properties.find(name);
    return found == properties.end() ? "" : found->second;
}

std::optional<Supervision> supervision_of(UnitProperties const& properties, std::string const& unit)
{
    auto const get = [&](char const* name) { return property_of(properties, name); };
    if (get("ActiveState").empty() || get("LoadState") == "not-found") {
        return std::nullopt;
    }
    auto const state = get("ActiveState");
    auto const detail = get("SubState");
    Supervision supervision{.supervisor = "systemd",
                            .state = detail == state ? state : fmt::format("{} ({})", state, detail),
                            .result = unit_result(properties),
                            .run = get("ExecMainStartTimestampMonotonic"),
                            .restarts =
                                static_cast<unsigned>(base::parse_integer(get("NRestarts"), 0, INT32_MAX).value_or(0)),
                            .starting = state == "activating",
                            .backing_off = detail == "auto-restart",
                            .out_of_memory = get("Result") == "oom-kill"};
    if (auto const file = get("UnitFileState"); file == "enabled" || file == "disabled" || file == "enabled-runtime") {
        supervision.autostart = {.enabled = file == "enabled",
                                 .enable = {"systemctl", "enable", unit},
                                 .disable = {"systemctl", "disable", unit}};
    }
    // The last includes the limits of its slices, from systemd 256 on. Without a limit, the others are "infinity".
    for (auto const* const name : {"MemoryLimit", "MemoryMax", "EffectiveMemoryMax"}) {
        if (auto const limit = base::parse_integer(get(name), 1, INT64_MAX)) {
            supervision.memory_limit = static_cast<std::uint64_t>(*limit);
        }
    }
    if (get("LoadState") == "masked") {
        supervision.unmask = {"systemctl", "unmask", unit};
    }
    return supervision;
}

void drop_limit_of_host(Supervision& supervision, std::string const& meminfo)
{
    constexpr std::uint64_t k_rounding = 64; // to whole pages
    std::string label;
    if (std::uint64_t kib = 0;
        std::istringstream(meminfo) >> label >> kib && supervision.memory_limit >= (kib - k_rounding) * 1024) {
        supervision.memory_limit.reset();
    }
}

std::vector<std::string> unit_messages_command(std::string const& unit)
{
    return {
        "journalctl", "-qr", "-o", "cat", "-n", "8", "UNIT=" + unit + (unit.ends_with(".service") ? "" : ".service")};
}

std::string refusal_in(std::string const& messages)
{
    constexpr std::array k_refusals{"unmet condition", "Condition check", "Assertion failed", "Dependency failed",
                                    "Failed at step"};
    std::istringstream lines(messages);
    for (std::string line; std::getline(lines, line) && !line.starts_with("Start") && !line.starts_with("Stop");) {
        if (std::ranges::any_of(k_refusals, [&](auto const* words) { return line.contains(words); })) {
            return line.substr(0, line.find_last_not_of('.') + 1);
        }
    }
    return {};
}

} // namespace rmqha::runner
