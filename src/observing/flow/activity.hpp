#pragma once

#include "base/told.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace rmqha::session {
class Management;
}

namespace rmqha::flow {

/// The broker keeps the samples of a connection for this long.
inline constexpr std::chrono::seconds k_sampled_time = std::chrono::hours(1);

/// How old and how busy a connection is, as of the last statistics.
struct Activity {
    base::Told<std::chrono::seconds> age{};
    base::Told<std::uint64_t> bytes_from_client{};
    base::Told<std::uint64_t> bytes_to_client{};
    /// For at least so long it has carried nothing but heartbeats, and has no open transaction. Known only of AMQP
    /// 0-9-1 over the network.
    base::Told<std::chrono::seconds> idle{};
    bool may_be_idle_longer = false; ///< `idle` is all that the samples reach, and no channel says more
};

/// The samples of a connection's byte count in one direction.
struct ByteSamples {
    std::vector<std::uint64_t> bytes; ///< the newest first
    std::chrono::seconds interval;
};

/// The time from the newest sample back to the last one before which more than heartbeats has passed. `heartbeat`: the
/// negotiated timeout in seconds; 0: none. Pure.
std::chrono::seconds quiet_time(ByteSamples const& samples, std::uint64_t heartbeat);

/// By the name of the connection. The idle times take samples of each. Throws as session::Management does.
std::map<std::string, Activity> get_activity(session::Management& api, std::chrono::system_clock::time_point now,
                                             bool with_idle_times);

} // namespace rmqha::flow
