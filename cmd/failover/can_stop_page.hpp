#pragma once

#include "cmd/page/status.hpp"

#include "base/advice.hpp"
#include "output/layout.hpp"
#include "safety/stop_answer.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// Everything `failover can-stop` has to tell; text and JSON are made of the same value.
struct CanStopReport {
    std::string context; ///< names the cluster when it has no name of its own; may be empty
    std::string cluster;
    std::chrono::system_clock::time_point taken{};
    base::Duration took{};
    bool each = false;                         ///< no node was named: there is an answer for each on its own
    bool strict = false;                       ///< as asked
    std::vector<safety::StopAnswer> answers; ///< one, unless `each`
    safety::Survival survival;
    std::size_t limit = 10; ///< objections of a kind that the page has room for
    base::Reach reach{};
};

/// No when any answer is no, else unknown when any is.
safety::Verdict verdict_of(CanStopReport const& report);

/// The verdict, what the stop does in any case, and what speaks against it, each kind with what to do; without a named
/// node a row for each, and what goes for all. Pure.
std::string can_stop_page(CanStopReport const& report, output::Layout layout);

/// The same as JSON text, schema_version 1, with all objections. Pure.
std::string can_stop_json(CanStopReport const& report, bool indented);

} // namespace rmqha::cmd
