#pragma once

#include "http/transport.hpp"
#include "management/request.hpp"
#include "management/types.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::management {

/// Whether a write that ended so may have reached the node, which may have carried it out.
bool may_be_done(http::Fault const& fault);

/// One node to speak for the cluster: the first, in the order given, whose management API answers at all; another when
/// that one is lost or falls silent. For commands that want one answer; what compares nodes asks each of them. Not
/// thread-safe.
class Client {
public:
    /// What it acts in; outlives it.
    struct World {
        http::Transport& transport;
        base::Stop const& stop;
        base::Clock const& clock;
    };

    Client(std::vector<config::Node> nodes, Access access, World world);

    /// The answer of one node, whatever it says. What has no answer by `deadline` is a Fault; no node is given more
    /// than 65 s, or its share of a later deadline. Throws Interrupted, Error(unavailable, timeout or protocol) naming
    /// each node and its reason when none answers at all, and Error(data), before anything is sent, when a name in
    /// `path` has no address: see has_address().
    http::Result get(std::string const& path, base::TimePoint deadline);
    /// PUT, which may be said twice when an answer got lost, and is: a node that is cut off from the majority reads but
    /// never writes (RabbitMQ 4 with Khepri), so none is given all the time. DELETE and POST may not, unless
    /// `repeatable`: a second one would hit what was published or made since. For them another node is tried only when
    /// may_be_done() says no.
    http::Result write(Write const& wanted, base::TimePoint deadline);

    /// Whom the last request went to, as management_label() names it.
    std::string const& asked() const noexcept { return m_asked; }

private:
    config::Node const& choose(base::TimePoint deadline);
    http::Result read(std::string const& path, base::TimePoint deadline);
    /// See missing_or_forbidden().
    http::Result checked(http::Result result, std::string const& path, base::TimePoint deadline);
    enum class Repeat { no, when_lost, in_time }; ///< in_time: each node has only its share of the time
    template <typename Make>
    http::Result perform(Make const& make, Repeat repeat, base::TimePoint deadline);

    std::vector<config::Node> m_nodes;
    Access m_access;
    World m_world;
    std::optional<std::size_t> m_chosen;
    std::string m_asked;
    Whoami m_user;
};

} // namespace rmqha::management
