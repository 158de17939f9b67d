#pragma once

#include "audit/rules.hpp"
#include "base/advice.hpp"

#include <utility>

/// What rules are written with.
namespace rmqha::audit {

using Findings = std::vector<Finding>;

/// Objects with the same fault, seen one after the other.
class Seen {
public:
    void add(std::string object) { m_objects.push_back(std::move(object)); }
    bool empty() const noexcept { return m_objects.empty(); }
    std::size_t count() const noexcept { return m_objects.size(); }

    /// A finding about them all.
    Finding finding(std::string code, Severity severity, std::string evidence, base::Advice remedy) const
    {
        return {std::move(code), severity, m_objects, count(), std::move(evidence), std::move(remedy)};
    }

private:
    std::vector<std::string> m_objects;
};

/// Each lost connection of a consumer is a delivery too; fewer than these a bad day takes.
inline constexpr std::int64_t k_deliveries_min = 5;

/// Why nothing is known of clients, when it is that.
inline constexpr char const* k_statistics_off = "management statistics are disabled on this cluster";

/// That a rule could not look: UNKNOWN, or SKIPPED when the broker does not have what was asked for.
Finding not_told(std::string code, std::string const& what, management::Problem const& problem);

/// That the broker does not tell this at all.
Finding skipped(std::string code, std::string evidence, base::Advice remedy = {});

std::string policy_label(management::Policy const& policy); ///< `policy "p" in vhost "v"`
std::string queue_label(management::PolicyQueue const& queue);
/// "--vhost v"; nothing for the default vhost.
std::vector<std::string> vhost_option(std::string const& vhost);
/// The command that gives the policy this definition, a JSON object, or deletes it if that is empty.
base::Advice policy_command(management::Policy const& policy, std::string const& definition);

/// Only one policy applies to a queue, so a second one would replace the first, or have no effect.
inline base::Advice policy_remedy(std::string const& keys)
{
    return "add " + keys +
           base::advice(" to the keys of its one policy: {}; to find that: {}",
                        base::command("rmqha policy set NAME PATTERN KEY=VALUE..."),
                        base::command("rmqha policy explain QUEUE"));
}

/// Whether it is one of rmqha's own services, which stay connected or log in all the time.
bool is_of_monitoring(management::ClientConnection const& connection);

// The rules, by what they are about.
Findings nodes_even(Facts const& facts);
Findings single_node(Facts const& facts);
Findings partition_ignored(Facts const& facts);
Findings memory_limit(Facts const& facts);
Findings disk_limit(Facts const& facts);
Findings version_ended(Facts const& facts);
Findings few_cores(Facts const& facts);

Findings container_order(Facts const& facts);
Findings container_host_name(Facts const& facts);
Findings container_volume(Facts const& facts);
Findings container_memory(Facts const& facts);

Findings zone_unknown(Facts const& facts);
Findings zone_cluster(Facts const& facts);
Findings zone_queues(Facts const& facts);
Findings zone_unreplicated(Facts const& facts);
Findings zone_round_trips(Facts const& facts);

Findings ha_mode_all(Facts const& facts);
Findings ha_sync(Facts const& facts);
Findings policy_keys(Facts const& facts);
Findings policy_lint(Facts const& facts);
Findings mirroring_removed(Facts const& facts);

Findings quorum_members(Facts const& facts);
Findings not_durable(Facts const& facts);
Findings migration_unfinished(Facts const& facts);
Findings delivery_limit(Facts const& facts);
Findings overflow(Facts const& facts);
Findings dead_letters(Facts const& facts);
Findings length_limit(Facts const& facts);
Findings leaders_on_one_node(Facts const& facts);

Findings poison_dropped(Facts const& facts);
Findings transient_messages(Facts const& facts);
Findings stream_segment(Facts const& facts);
Findings transient_exchange(Facts const& facts);

Findings guest_user(Facts const& facts);
Findings default_password(Facts const& facts);
Findings administrator_tag(Facts const& facts);
Findings amqp_plain(Facts const& facts);
Findings management_plain(Facts const& facts);

Findings connections_on_one_node(Facts const& facts);
Findings heartbeat_off(Facts const& facts);
Findings prefetch_unlimited(Facts const& facts);

} // namespace rmqha::audit
