#pragma once

#include "site/facts.hpp"
#include "site/probe.hpp"
#include "site/site.hpp"
#include "transfer/selection.hpp"

namespace rmqha::site {

/// The messages of one queue, and where they go within their vhost.
struct Route {
    std::string vhost;
    std::string from;
    std::string to;
    bool declares_target = false;    ///< as a quorum queue, once there is a message for it
    transfer::Selection selection{}; ///< only for Drain::move()
};

/// From the applications' queues to those of the same names at the other site. Pure.
std::vector<Route> routes_between(std::vector<QueueCoverage> const& queues);

/// From the copy queues of a site to its applications' queues, or else to the unrouted queues. Pure.
std::vector<Route> routes_of_copies(SiteFacts const& site);

/// Empties queues into others. A message leaves its queue only after the target has confirmed it.
class Drain {
public:
    /// `accepted`: keys of --accept, as `queue move` takes them.
    Drain(Site& source, Site& target, std::set<std::string> accepted);

    /// From now on, a message stays if it would lose properties, and so do those behind it. Delays are the caller's to
    /// judge: behind a fence, every queue with a TTL looks like a delay queue.
    void keep_intact();

    /// One pass over one queue. Throws Error(partial) if a message stays that should have moved.
    void move(Route const& route);

    /// Moves what is ready and fits. Throws Error only if a site fails.
    void start(std::vector<Route> const& routes);
    /// Returns once all sources are known to be empty. Waits for room in targets while there is progress; then throws
    /// Error(partial).
    void finish(std::vector<Route> const& routes);

    std::uint64_t moved() const noexcept { return m_moved; }

private:
    struct Pass {
        std::uint64_t found = 0;
        std::optional<base::Error> obstacle{};
    };

    Pass pass(std::vector<Route> const& routes);
    Site& m_source;
    Site& m_target;
    std::set<std::string> m_accepted;
    bool m_keeps_intact = false;
    std::map<QueueKey, base::Error> m_halted; ///< by such a message; each further try would count as a failed delivery
    std::uint64_t m_moved = 0;
    bool m_warned_of_user_ids = false;
};

/// A queue at a site.
struct Place {
    Site* site = nullptr;
    std::string vhost;
    std::string queue;
};

enum class Emptying { wait, wait_but_for_withheld, purge };

/// Returns once all of these queues are known to be empty. Throws Error(partial) when they stop shrinking.
void await_empty(std::vector<Place> const& places, Emptying emptying);

} // namespace rmqha::site
