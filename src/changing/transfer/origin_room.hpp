#pragma once

#include "transfer/target_rules.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::transfer {

/// Keeps count of the room in the queues that dead letters go back to, where a full one would drop its oldest messages.
class OriginRoom {
public:
    /// What a queue holds before the first message is sent there. take() asks each at most once for a queue.
    struct Gauges {
        std::function<std::uint64_t(std::string const& queue)> messages;
        std::function<std::optional<std::uint64_t>(std::string const& queue)> bytes;
        std::function<std::uint32_t(std::string const& queue)> consumers;
    };
    struct Size {
        std::uint64_t body = 0;
        std::uint64_t properties = 0;
    };

    OriginRoom(Gauges gauges, std::set<std::string> accepted);

    /// Takes room for one message in all these queues, or in none if one of them is full or may expire.
    std::optional<Hazard> take(topology::Model const& model, std::set<std::string> const& queues, Size size);
    /// Of the queues that take() was asked about, those that refuse messages at a length limit and may have reached it.
    /// Asks the gauge of messages again.
    std::vector<std::string> refusing() const;

private:
    struct Room {
        std::optional<std::uint64_t> messages{}; ///< nothing: no limit that drops
        std::optional<std::uint64_t> bytes{};
        bool counts_properties = false;
        std::optional<std::uint64_t> refuses_at{}; ///< messages; 0 for a limit in bytes, which any number may reach
        std::optional<Hazard> expiry{};            ///< the queue itself may expire

        std::uint64_t bytes_of(Size size) const { return size.body + (counts_properties ? size.properties : 0); }
    };
    Room& room_of(topology::Model const& model, std::string const& queue);

    Gauges m_gauges;
    std::set<std::string> m_accepted;
    std::map<std::string, Room> m_rooms;
};

} // namespace rmqha::transfer
