#pragma once

#include "logs/diagnosis.hpp"

#include "base/stop.hpp"
#include "support/temporary_folder.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <vector>

namespace rmqha::test {

/// 2026-01-31 at 12:00 and so many seconds.
inline logs::Time log_time(double seconds)
{
    using namespace std::chrono;
    return sys_days(year(2026) / 1 / 31) + hours(12) + microseconds(static_cast<std::int64_t>(seconds * 1e6));
}

/// A line as RabbitMQ writes it from 3.9 on.
inline std::string log_line(double seconds, std::string const& level, std::string const& message)
{
    auto const at = static_cast<std::int64_t>(seconds * 1e6);
    char stamp[64];
    std::snprintf(stamp, sizeof(stamp), "2026-01-31 %02d:%02d:%02d.%06d+00:00",
                  static_cast<int>(12 + at / 3'600'000'000), static_cast<int>(at / 60'000'000 % 60),
                  static_cast<int>(at / 1'000'000 % 60), static_cast<int>(at % 1'000'000));
    return std::string(stamp) + " [" + level + "] <0." + std::to_string(at % 99'991) + ".0> " + message + "\n";
}

/// Logs of nodes, made up; each is called after its node. Lines are given in order.
class Logs {
public:
    /// The message comes at so many seconds past 12:00.
    Logs& add(std::string const& node, double seconds, std::string const& message, std::string const& level = "info")
    {
        m_texts[node] += log_line(seconds, level, message);
        return *this;
    }
    Logs& raw(std::string const& node, std::string const& text)
    {
        m_texts[node] += text;
        return *this;
    }

    Logs& in_containers()
    {
        m_container = logs::ContainerInfo{.status_command = "kubectl describe pod"};
        return *this;
    }

    logs::Diagnosis diagnose(logs::DiagnoseOptions const& options = {}) const
    {
        TemporaryFolder const folder;
        std::vector<logs::LogInput> inputs;
        for (auto const& [node, text] : m_texts) {
            auto const path = folder / (node + ".log");
            std::ofstream(path, std::ios::binary) << text;
            inputs.push_back({.path = path.string(), .node = {}, .container = m_container});
        }
        base::Stop const stop;
        return logs::diagnose(inputs, options, {.stop = stop});
    }

private:
    std::map<std::string, std::string> m_texts;
    std::optional<logs::ContainerInfo> m_container;
};

/// All logs of that folder.
inline logs::Diagnosis diagnose_folder(std::filesystem::path const& folder)
{
    std::vector<logs::LogInput> inputs;
    for (auto const& entry : std::filesystem::directory_iterator(folder)) {
        inputs.push_back({entry.path().string(), {}});
    }
    std::sort(inputs.begin(), inputs.end(), [](auto const& left, auto const& right) { return left.path < right.path; });
    base::Stop const stop;
    return logs::diagnose(inputs, {}, {.stop = stop});
}

/// The codes of all causes, in order.
inline std::vector<std::string> codes_of(logs::Diagnosis const& diagnosis)
{
    std::vector<std::string> codes;
    for (auto const& cause : diagnosis.causes) {
        codes.push_back(cause.code);
    }
    return codes;
}

} // namespace rmqha::test
