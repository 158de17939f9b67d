#include "workload/queue_type.hpp"

namespace rmqha::workload {

std::string_view to_string(QueueType type)
{
    switch (type) {
    case QueueType::quorum:
        return "quorum";
    case QueueType::classic:
        return "classic";
    case QueueType::mirrored:
        return "mirrored";
    case QueueType::stream:
        return "stream";
    }
    return "";
}

} // namespace rmqha::workload
