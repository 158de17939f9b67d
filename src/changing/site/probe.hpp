#pragma once

#include "base/clock.hpp"
#include "site/coverage.hpp"
#include "site/names.hpp"

#include <map>
#include <optional>

namespace rmqha::site {

class Site;

using QueueKey = std::pair<std::string, std::string>; ///< vhost and name

/// A federation link as its downstream site reports it.
struct LinkState {
    std::string status = "missing"; ///< or "running", "starting", "error"
    std::string error{};

    bool refuses_size() const { return error.contains("message size"); }
    bool is_running() const { return status == "running"; }
};

/// The links that bring messages from the site in slot `source`, by vhost and link_name(). Nothing without the
/// federation management plugin. Throws Error.
std::optional<std::map<QueueKey, LinkState>> get_links(Site& downstream, Slot source);

struct ProbeRoute {
    Site& upstream;
    Site& downstream;
    Slot source = 0;
};

/// Sends a message through the link of each queue, behind what its buffer holds. No application sees it. Returns how
/// long those took that arrived within `timeout`, which applies to each vhost until it has run out once. Throws Error.
std::map<QueueKey, base::Duration> probe(ProbeRoute const& route, std::vector<QueueKey> const& queues,
                                         base::Duration timeout);

/// Returns once every link of a covered queue has passed a probe. Throws Error(partial) naming one that has not.
void require_links(ProbeRoute const& route, std::vector<QueueCoverage> const& queues);

} // namespace rmqha::site
