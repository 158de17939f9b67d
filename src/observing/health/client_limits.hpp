#pragma once

#include <cstdint>
#include <optional>

namespace rmqha::health {

/// What clients may do before it is worth a finding. The defaults are far above what a sound one does.
struct ClientLimits {
    std::uint64_t connections = 1000;        ///< of one user from one address
    std::uint64_t channels = 200;            ///< on one connection
    std::uint64_t opened = 100;              ///< connections per second, by all together
    int redelivered = 50;                    ///< percent of deliveries
    std::optional<std::uint64_t> unroutable; ///< messages per second; not judged unless given: some are meant to be

    bool operator==(ClientLimits const&) const = default;
};

inline constexpr char const* k_client_connections = "CLIENT-CONNECTIONS";
inline constexpr char const* k_client_channels = "CLIENT-CHANNELS";
inline constexpr char const* k_client_churn = "CLIENT-CHURN";
inline constexpr char const* k_client_redeliveries = "CLIENT-REDELIVERIES";
inline constexpr char const* k_client_unroutable = "CLIENT-UNROUTABLE";

} // namespace rmqha::health
