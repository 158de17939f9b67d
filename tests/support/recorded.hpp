#pragma once

#include "http/transport.hpp"
#include "management/answer.hpp"

#include <filesystem>
#include <stdexcept>
#include <string>

namespace rmqha::test {

/// A recorded management answer: "3.10/nodes.json" of tests/data/management.
std::string recorded(std::string const& name);

/// A log that nodes of that version wrote, or a folder of several: "3.10/events.log" of tests/data/logs.
std::filesystem::path recorded_log(std::string const& name);

/// What kubectl or docker would print: "containers.json" of tests/data/discovery.
std::string tool_output(std::string const& name);
/// A file that is installed with the program: "prometheus-rules.yml" of share/.
std::filesystem::path shared_file(std::string const& name);

inline http::Result answered(std::string body, int status = 200)
{
    return http::Response{status, std::move(body), base::milliseconds(2)};
}

inline http::Result fault(http::FaultKind kind, std::string reason)
{
    return http::Fault{kind, std::move(reason), base::milliseconds(3)};
}

/// What was answered; throws the problem when there is one.
template <typename Value>
Value got(management::Answer<Value> const& answer)
{
    if (auto const* const problem = management::problem_of(answer)) {
        throw std::runtime_error(problem->reason);
    }
    return std::get<Value>(answer);
}

} // namespace rmqha::test
