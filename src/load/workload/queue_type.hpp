#pragma once

#include <string_view>

namespace rmqha::workload {

/// What a load is put on.
enum class QueueType {
    quorum,
    classic,
    mirrored, ///< classic, with a policy that mirrors it
    stream,
};
/// As options name it.
std::string_view to_string(QueueType type);

} // namespace rmqha::workload
