#pragma once

#include "site/procedure.hpp"
#include "site/sync_report.hpp"
#include "site/trim_report.hpp"

namespace rmqha::site {

// Keys of --accept, besides the gaps of coverage.
inline constexpr char const* k_foreign_links_key = "links";
inline constexpr char const* k_broken_links_key = "broken-links";
inline constexpr char const* k_retained_key = "retained-messages";
inline constexpr char const* k_unfenced_key = "unfenced-clients";

struct SwitchOptions {
    std::string target; ///< the context of the site that is to be active
    bool disaster = false;
    bool force = false;      ///< a disaster, though the old site answers
    bool is_preview = false; ///< it reads no message of an application
    std::set<std::string> accepted{};
    std::string fence_hook{}; ///< shell commands
    std::string hook{};
    base::milliseconds hook_timeout = std::chrono::minutes(5);
};

/// What a switch after a disaster costs.
struct Bounds {
    std::optional<std::uint64_t> copies{}; ///< no more messages are delivered, and so no more can be repeats
    std::optional<TrimReport> last_seen{};
    std::optional<SyncReport> definitions{};
    std::size_t running_links = 0;    ///< the standby still reaches the site that is given up
    std::vector<QueueKey> stranded{}; ///< see stranded_queues()
};

struct Switch {
    Procedure procedure;
    std::optional<Bounds> bounds{}; ///< of a disaster that is yet to be declared
};

/// A new switch, or the rest of an interrupted one. Changes nothing. Throws Error(no) if it is not known to be safe.
/// The options must outlive the result.
Switch plan_switch(Pair& pair, SwitchOptions const& options);

} // namespace rmqha::site
