#include "logs/pattern.hpp"
#include "logs/words.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <array>
#include <limits>

namespace rmqha::logs {
namespace {

/// "memory resource limit alarm set on node 'X'.", "disk resource limit alarm cleared on node 'X'"; that one is cleared
/// across the cluster is told besides.
bool take_alarm(Message const& message, Event& event)
{
    bool const memory = message.line.starts_with("memory");
    if (message.line.find("alarm set on node") != std::string_view::npos) {
        event.kind = memory ? Kind::memory_alarm : Kind::disk_alarm;
    } else if (message.line.find("alarm cleared on node") != std::string_view::npos) {
        event.kind = memory ? Kind::memory_cleared : Kind::disk_cleared;
    } else {
        return false;
    }
    auto names = node_names(message.line, 1);
    event.subject = names.empty() ? "" : std::move(names.front());
    return !event.subject.empty();
}

/// The size that `text` tells behind `name`, for people; "" when it tells none.
std::string size_behind(std::string_view text, std::string_view name)
{
    auto const value = between(text, name, "\n");
    auto const from = value.find_first_not_of(' ');
    auto const digits = from == std::string_view::npos ? "" : value.substr(from);
    auto const bytes = base::parse_integer(digits.substr(0, digits.find_first_not_of("0123456789")), 0,
                                           std::numeric_limits<std::int64_t>::max());
    return bytes ? base::format_size(static_cast<std::uint64_t>(*bytes)) : "";
}

/// "vm_memory_high_watermark set. Memory used:148836352 allowed:2527651"
bool take_memory(Message const& message, Event& event)
{
    event.detail =
        fmt::format("{}, allowed {}", size_behind(message.line, "used:"), size_behind(message.line, "allowed:"));
    return event.detail.size() > std::string_view(", allowed ").size();
}

/// "Free disk space is insufficient. Free bytes: 36388864. Limit: 50000000"
bool take_disk(Message const& message, Event& event)
{
    event.detail = fmt::format("{}, limit {}", size_behind(message.line, "bytes:"), size_behind(message.line, "imit:"));
    return event.detail.size() > std::string_view(", limit ").size();
}

/// "Recovering 1600 queues, available file handles: 927. Please increase max open file handles limit to at least 1600!"
bool take_shortage_of_files(Message const& message, Event& event)
{
    event.detail = fmt::format("{} for {} queues", between(message.line, "handles: ", "."), between(message.line, "Recovering ", " "));
    return true;
}

constexpr std::array k_resource_patterns{
    Pattern{"Recovering ", "Please increase max open file handles", Kind::files_short, take_shortage_of_files},
    Pattern{"memory resource limit alarm", "", Kind::memory_alarm, take_alarm},
    Pattern{"disk resource limit alarm", "", Kind::disk_alarm, take_alarm},
    Pattern{"vm_memory_high_watermark set", "", Kind::memory_used, take_memory},
    Pattern{"Free disk space is insufficient", "", Kind::disk_free, take_disk},
    Pattern{"file descriptor limit alarm set", "", Kind::files_alarm},
    Pattern{"file descriptor limit alarm cleared", "", Kind::files_cleared},
    Pattern{"", "enospc", Kind::disk_full},
    Pattern{"", "emfile", Kind::files_out},
    Pattern{"", "enfile", Kind::files_out},
};

} // namespace

std::span<Pattern const> resource_patterns()
{
    return k_resource_patterns;
}

} // namespace rmqha::logs
