#pragma once

#include "runner/container_tool.hpp"

#include <string>
#include <string_view>

namespace rmqha::runner {

struct Pod {
    Inspection inspection; ///< of the broker's container, without Container::discard_data
    std::string claim;     ///< the PersistentVolumeClaim that has the node's data; empty: none, or not known
};

struct PodLayout {
    std::string container; ///< the broker's; empty: the one that kubectl takes by default
    std::string data;      ///< the directory of the node's data in it, unless its variables name another
};

/// Reads the output of `kubectl get pod -o json`. Nothing if that is no pod, or has no such container. Pure.
std::optional<Pod> read_pod(std::string_view json, PodLayout const& layout, std::chrono::system_clock::time_point now);

} // namespace rmqha::runner
