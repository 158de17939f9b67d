#pragma once

#include "bench/verdict.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

namespace rmqha::bench {

/// What went wrong at which node.
struct Trouble {
    std::string node; ///< label
    std::string reason;

    auto operator<=>(Trouble const&) const = default;
};
using Troubles = std::map<Trouble, std::uint64_t>; ///< how often

/// What opening and holding many connections has shown.
struct ConnectionsResult {
    struct Node {
        std::size_t open = 0;     ///< now
        std::uint64_t opened = 0; ///< in all, again and again
        std::uint64_t lost = 0;
        std::uint64_t failed = 0; ///< tries to connect
    };

    std::size_t wanted = 0;
    std::size_t opened = 0;              ///< of those wanted, once at least
    std::size_t open = 0;                ///< now
    base::Duration opening{};            ///< until each was open or given up
    base::Duration held{};               ///< after that
    Histogram first_times{};             ///< from TCP to the open channel, while opening
    Histogram later_times{};             ///< the same while holding
    Troubles failures{};                 ///< of tries to connect
    Troubles losses{};                   ///< of open connections
    std::uint64_t closed = 0;            ///< on purpose, to be opened again
    std::uint64_t missing = 0;           ///< that were open, are lost or closed, and not back in time
    base::Duration longest_missing{};    ///< the longest time in which there were such
    std::map<std::string, Node> nodes{}; ///< by label

    /// Connections a second while opening.
    double opening_rate() const noexcept
    {
        return opening > base::Duration::zero()
                   ? static_cast<double>(opened) / std::chrono::duration<double>(opening).count()
                   : 0;
    }
};

std::uint64_t sum_of(Troubles const& troubles);

/// What assertions can be about: "open", "lost", "rate", "p99" and others of the time to open at first.
Vocabulary connections_vocabulary();
/// `name` must be one of them. Nothing when it was not measured.
std::optional<Figure> figure_of(ConnectionsResult const& result, std::string_view name);

} // namespace rmqha::bench
