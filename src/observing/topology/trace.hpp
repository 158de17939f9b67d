#pragma once

#include "topology/model.hpp"

namespace rmqha::topology {

/// A queue that a message reaches.
struct Arrival {
    std::string queue;
    std::vector<std::string> path; ///< the steps in words: `exchange "shop", key "eu.*"`
    bool is_certain = true;        ///< false: the path leads through an exchange whose routing is not known

    auto operator<=>(Arrival const&) const = default;
};

/// Where one message goes, and why.
struct Trace {
    std::vector<Arrival> arrivals{};      ///< by the name of the queue
    std::vector<std::string> dead_ends{}; ///< why it reaches no queue; empty if it may reach one
    std::vector<std::string> doubts{};    ///< what the model cannot tell

    auto operator<=>(Trace const&) const = default;
};

/// The message must have its key and headers. Pure.
Trace trace_of(Model const& model, Message const& message);

} // namespace rmqha::topology
