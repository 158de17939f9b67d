#pragma once

#include "base/digest.hpp"
#include "base/encoding.hpp"
#include "management/site_objects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

namespace rmqha::site {

// What carries the messages of one queue to the other site. Both directions are in place all the time.
//
//     active    the queue's bindings --> tap exchange --> link exchange --> buffer
//                                                                             | federation link
//     standby   copy queue <-- link exchange <--------------------------------'
//                   | at a switch
//                   '--> inlet --> the queue, and the link exchange of the other direction
//
// With extra_bcc, the queue itself passes each message on to the buffer, and nothing is bound to the link exchange.
//
// Federating the applications' own exchanges instead would repeat messages wherever exchanges are bound to each other
// or receive dead letters, subject the copies to the queues' limits, and deliver probes to applications.

using management::inlet_exchange;
using management::k_site_name; ///< of the record, the upstream, and the one link user of releases up to 0.6.0

inline constexpr char const* k_report_parameter = "rmqha.site.trim";
inline constexpr char const* k_sync_parameter = "rmqha.site.sync";
inline constexpr char const* k_unbound_parameter = "rmqha.site.unbound";
inline constexpr char const* k_expiring_parameter = "rmqha.site.expiring";
inline constexpr char const* k_lost_access_parameter = "rmqha.site.lost-access";
inline constexpr char const* k_stranded_parameter = "rmqha.site.stranded";
inline constexpr char const* k_link_policy = "rmqha.site.links";
inline constexpr char const* k_queue_policy = "rmqha.site.queues";
inline constexpr char const* k_probe_exchange = "rmqha.site.probes";
inline constexpr char const* k_probe_header = "rmqha-site-probe";
inline constexpr char const* k_run_command = "site run";
inline constexpr char const* k_run_lock = "rmqha.site.lock.run";
inline constexpr char const* k_change_lock = "rmqha.site.lock.change";
/// Holds one message. A cluster that was rebuilt from its definitions has empty queues, but this one is empty too.
inline constexpr char const* k_anchor = "rmqha.site.anchor";

inline constexpr char const* k_receipts = "rmqha.site.receipts"; ///< a queue and its exchange; see receipts.hpp
inline constexpr std::string_view k_copy_prefix = "rmqha.site.copy.";
inline constexpr std::string_view k_expired_prefix = "rmqha.site.expired.";
inline constexpr std::string_view k_unrouted_prefix = "rmqha.site.unrouted.";
inline constexpr std::string_view k_undelivered_prefix = "rmqha.site.undelivered.";
inline constexpr std::string_view k_link_prefix = "rmqha.site.from-";
inline constexpr std::string_view k_buffer_prefix = "federation: rmqha.site.";
inline constexpr std::string_view k_set_aside_suffix = ".before-switch";

inline constexpr std::string_view k_link_user_prefix = "rmqha.site.link.";
/// In bytes. The plugin's longest name has both and 36 bytes more, and AMQP allows 255.
inline constexpr std::size_t k_longest_queue_name = 130;
inline constexpr std::size_t k_longest_cluster_name = 89;

/// Which of the two sites: 0 or 1. It never changes, unlike a site's role or the name of its context.
using Slot = std::size_t;

inline Slot other_slot(Slot slot)
{
    return 1 - slot;
}

/// A federation link crashes if its exchange or vhost has a character beyond U+00FF (RabbitMQ 3.13 to 4.3).
inline bool can_federate(std::string_view name)
{
    return std::ranges::none_of(name, [](unsigned char byte) { return byte >= 0xC4; });
}

/// A vhost's policymakers can read the password in its upstream, so its user has permissions in no other vhost.
inline std::string link_user(std::string const& vhost)
{
    return fmt::format("{}{:016x}", k_link_user_prefix, base::digest(vhost));
}

/// Stands for the queue in the names of its link.
inline std::string link_name(std::string const& queue)
{
    return can_federate(queue) ? queue : base::to_base64(base::hashed(base::Hash::sha256, queue));
}

inline std::string link_exchange(Slot source, std::string const& queue)
{
    return std::string(k_link_prefix) + std::to_string(source + 1) + "." + link_name(queue);
}

/// Auto-delete, and bound to the queue alone, so the broker deletes it and its taps together with the queue. That
/// binding matches nothing: messages go on by its alternate exchange. Releases up to 0.6.0 bound the taps to the link
/// exchange.
inline std::string tap_exchange(std::string const& queue)
{
    return "rmqha.site.tap." + queue;
}

/// The name is the federation plugin's.
inline std::string buffer_queue(Slot source, std::string const& queue, std::string const& downstream_cluster)
{
    return "federation: " + link_exchange(source, queue) + " -> " + downstream_cluster;
}

/// Also the name of the exchange in front of it.
inline std::string copy_queue(std::string const& queue)
{
    return std::string(k_copy_prefix) + queue;
}

/// Keeps the copies whose own TTL has run out, where the queue would dead-letter them. Also its exchange.
inline std::string expired_queue(std::string const& queue)
{
    return std::string(k_expired_prefix) + queue;
}

/// Keeps the copies that may be all that is left of their messages, since a binding or the queue was deleted.
inline std::string unrouted_queue(std::string const& queue)
{
    return std::string(k_unrouted_prefix) + queue;
}

/// Keeps the messages of a lost site that the other has not delivered.
inline std::string undelivered_queue(std::string const& queue)
{
    constexpr std::size_t k_longest = 255 - k_undelivered_prefix.size();
    return std::string(k_undelivered_prefix) +
           (queue.size() <= k_longest ? queue : fmt::format("{:016x}", base::digest(queue)));
}

/// Whether the queue holds messages for the operator to decide on. It outlasts its link.
inline bool is_kept_queue(std::string_view name)
{
    return name.starts_with(k_unrouted_prefix) || name.starts_with(k_undelivered_prefix);
}

/// The queue whose copies are in this copy queue or expired queue; empty for any other name.
inline std::string original_queue(std::string const& name)
{
    for (auto const prefix : {k_copy_prefix, k_expired_prefix}) {
        if (name.starts_with(prefix)) {
            return name.substr(prefix.size());
        }
    }
    return {};
}

/// Whether a queue or exchange belongs to one site only: those of rmqha and of federation links.
inline bool is_site_local(std::string_view name)
{
    return name.starts_with("rmqha.") || name.starts_with("federation: ") || name.ends_with(k_set_aside_suffix);
}

} // namespace rmqha::site
