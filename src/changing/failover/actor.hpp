#pragma once

#include "session/session.hpp"

#include "base/clock.hpp"
#include "base/event_log.hpp"
#include "failover/controller.hpp"
#include "failover/haproxy.hpp"

#include <map>
#include <string>
#include <vector>

namespace rmqha::failover {

/// What `failover run` does besides looking.
struct ActOptions {
    std::vector<std::string> haproxy;  ///< sockets of its runtime API
    std::vector<std::string> backends; ///< empty: all
    bool haproxy_weights = false;
    std::vector<std::string> on_down; ///< commands for the shell
    std::vector<std::string> on_up;
    base::milliseconds hook_time = std::chrono::seconds(10);
    bool no_quarantine = false;
    bool json = false;    ///< tell as lines of JSON on stdout, not on stderr
    bool dry_run = false; ///< only tell
};

/// Does what a controller decides, and tells of it: on stderr or as lines of JSON on stdout, and in the history. What
/// fails is told: the controller, or the next leader, does it again where that is right. Not thread-safe.
class Actor {
public:
    /// Throws Error(usage) for an HAProxy whose place is none.
    Actor(session::Session& session, ActOptions const& options);

    /// The nodes as an earlier process left them: those that are down have its quarantine, which is ended with them.
    void take_over(std::vector<Watched> const& nodes);
    Acts acts();
    /// Tells now what would be in the way when a node has failed: an HAProxy that does not answer, or does not have it.
    void look_at_balancers();
    /// Tells when all nodes refuse this user, as after a change of its password: a controller that has joined acts on,
    /// but cannot join again.
    void look_at_login(health::Snapshot const& snapshot);

private:
    void tell(Event const& event);
    /// With `subject`, once while it lasts; `what` is empty when there is none any more.
    void trouble(std::string const& subject, std::string const& what);
    void quarantine(Watched const& node);
    bool move_traffic(Watched const& node, Acted const& acted);
    bool weigh(Watched const& node);
    void run_hooks(Watched const& node, Stage stage);
    void rebalance();
    void remember_addresses(Watched const& watched);
    std::vector<std::string> const& addresses_of(config::Node const& node, Standing standing);
    /// False when it failed for any of them. `what` tells one kind of act from the other.
    template <typename Act>
    bool at_servers_of(Watched const& watched, std::string const& what, Act const& act);

    session::Session& m_session;
    ActOptions const& m_options;
    std::vector<Haproxy> m_balancers;
    base::History m_history;
    std::map<std::string, bool> m_quarantined;           ///< by address: by us
    std::map<std::string, base::TimePoint> m_left_alone; ///< balancers that took all the time they had, until when
    std::map<std::string, std::string> m_troubles;       ///< by subject: told last
    /// By balancer and server: since when the node is in the stage that was told there last.
    std::map<std::string, std::chrono::system_clock::time_point> m_taken;

    struct Addresses {
        std::vector<std::string> known; ///< what the host resolved to last
        base::TimePoint looked_up{};
    };
    std::map<std::string, Addresses> m_addresses; ///< by node
};

} // namespace rmqha::failover
