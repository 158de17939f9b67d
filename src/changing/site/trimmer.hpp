#pragma once

#include "base/advice.hpp"
#include "site/pair.hpp"

#include <functional>

namespace rmqha::site {

struct TrimOptions {
    base::milliseconds interval = std::chrono::seconds(5);
    std::optional<base::milliseconds> max_hold{}; ///< see Watermark
};

/// What the trimmer does from now on, or has just done.
struct TrimEvent {
    std::string kind; ///< "trimming", "behind", "waiting", "keeping", "fenced"
    base::Advice text;

    bool operator==(TrimEvent const&) const = default;
};

/// Keeps the standby in step, and deletes the copies of messages that the active site has finished with, until the
/// deadline or a stop. It follows the record through switches, and fences a site that returns after a disaster. Of
/// several instances one acts, though no copy's safety depends on that. Sites that fail are reported and tried again.
/// Throws Interrupted, and Error if the sites are no pair at the start.
void run_trimmer(Pair& pair, TrimOptions const& options, std::function<void(TrimEvent const&)> const& report);

} // namespace rmqha::site
