#include "transfer/origin_room.hpp"

#include "transfer/room.hpp"

#include <fmt/format.h>

#include <utility>

namespace rmqha::transfer {

OriginRoom::OriginRoom(Gauges gauges, std::set<std::string> accepted)
    : m_gauges(std::move(gauges)), m_accepted(std::move(accepted))
{
}

OriginRoom::Room& OriginRoom::room_of(topology::Model const& model, std::string const& queue)
{
    auto const [place, is_new] = m_rooms.try_emplace(queue);
    auto& room = place->second;
    auto const* const found = is_new ? model.queue(queue) : nullptr;
    if (found == nullptr || found->type == "stream") {
        return room;
    }
    auto const behavior = model.behavior(*found);
    if (behavior.expires && !topology::is_accepted("expires", m_accepted)) {
        if (auto const loss =
                expiry_difference({.queue = *found, .consumers = m_gauges.consumers(queue), .behavior = behavior})) {
            room.expiry = Hazard{loss->key, fmt::format(R"(queue "{}": {})", queue, loss->text)};
        }
    }
    if (behavior.overflow != topology::Overflow::drop_head) {
        if (behavior.has_length_limit()) {
            room.refuses_at = static_cast<std::uint64_t>(behavior.max_length_bytes ? 0 : behavior.max_length.value());
        }
        return room;
    }
    auto const rest = [](std::int64_t limit, std::optional<std::uint64_t> used) {
        auto const all = static_cast<std::uint64_t>(limit);
        return rest_of(all, used.value_or(all));
    };
    if (behavior.max_length && !topology::is_accepted("max-length", m_accepted)) {
        room.messages = rest(*behavior.max_length, m_gauges.messages(queue));
    }
    if (behavior.max_length_bytes && !topology::is_accepted("max-length-bytes", m_accepted)) {
        room.bytes = rest(*behavior.max_length_bytes, m_gauges.bytes(queue));
    }
    room.counts_properties = behavior.counts_properties;
    return room;
}

std::optional<Hazard> OriginRoom::take(topology::Model const& model, std::set<std::string> const& queues, Size size)
{
    for (auto const& queue : queues) {
        auto const& room = room_of(model, queue);
        if (room.expiry) {
            return room.expiry;
        }
        bool const by_count = room.messages == std::uint64_t{0};
        if (by_count || (room.bytes && *room.bytes < room.bytes_of(size))) {
            return Hazard{by_count ? "max-length" : "max-length-bytes",
                          fmt::format("queue \"{}\" is full, and would drop its oldest messages", queue)};
        }
    }
    for (auto const& queue : queues) {
        auto& room = m_rooms.at(queue);
        if (room.messages) {
            --*room.messages;
        }
        if (room.bytes) {
            *room.bytes -= room.bytes_of(size);
        }
    }
    return std::nullopt;
}

std::vector<std::string> OriginRoom::refusing() const
{
    std::vector<std::string> full;
    std::vector<std::string> limited;
    for (auto const& [queue, room] : m_rooms) {
        if (room.refuses_at) {
            limited.push_back(queue);
            if (m_gauges.messages(queue) >= *room.refuses_at) {
                full.push_back(queue);
            }
        }
    }
    return full.empty() ? limited : full; // their consumers may have made room since
}

} // namespace rmqha::transfer
