#pragma once

#include "flow/facts.hpp"

#include <map>
#include <string>
#include <vector>

namespace rmqha::flow {

/// The policies of all vhosts, applied to listed queues. Compiles those of a vhost at its first use. Not thread-safe.
class Behaviors {
public:
    Behaviors(std::string version, std::vector<management::Policy> const& policies);

    /// The queue with its behaviour and length, and without statistics.
    Queue queue_of(management::Queue const& listed);

    topology::Policies const& in(std::string const& vhost);

    /// The vhosts that have a federation policy.
    std::set<std::string> const& federated_vhosts() const noexcept { return m_federated; }

private:
    std::string m_version;
    std::map<std::string, std::vector<management::Policy>> m_policies;
    std::map<std::string, topology::Policies> m_compiled;
    std::set<std::string> m_federated;
};

/// Whether it keeps the messages of an MQTT client while that is offline.
bool is_session_queue(std::string const& name);

/// Whether it is named by a UUID, as those are in which Celery's results wait until their caller asks for them.
bool has_uuid_name(std::string const& name);

} // namespace rmqha::flow
