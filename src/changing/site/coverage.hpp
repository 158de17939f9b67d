#pragma once

#include "base/advice.hpp"
#include "site/record.hpp"
#include "topology/model.hpp"

#include <string>
#include <vector>

namespace rmqha::site {

/// Each covered queue takes a federation link, a connection of `site run`, and two or three quorum queues at each site.
inline constexpr std::size_t k_most_covered_queues = 500;

/// Why messages of a queue have no copy at the standby.
enum class Gap { none, default_exchange, exchange_type, stream, queue_type, transient, name, excluded };

/// "default-exchange", "stream", ...: what --accept names.
std::string_view to_string(Gap gap);

/// What traffic shows of a queue's coverage. The last two are evidence against it, the weaker first.
enum class Proof {
    none,
    backlog_unproved, ///< what the samples show was copied, but the queue may hold older messages
    all_copied,
    some_copied,
    none_copied
};

struct QueueCoverage {
    std::string vhost;
    std::string name;
    Gap gap = Gap::none;
    std::string note{};                        ///< the gap in words, or a limit of the coverage
    std::vector<topology::Binding> bindings{}; ///< those that are repeated for its link exchange
    topology::QueueBehavior behavior{};
    bool movable = false;    ///< a planned switch takes its messages along
    bool is_lasting = false; ///< it stays when its clients disconnect
    bool is_durable = true;
    bool is_draining = false;    ///< it has lost its last binding, and keeps its copies until it is empty
    bool uses_extra_bcc = false; ///< instead of `bindings`
    base::Advice remedy{};       ///< for the gap, or for `bypassed`
    Proof proof = Proof::none;
    std::uint64_t bypassed = 0; ///< messages of the last minutes that got no copy
    std::uint64_t doubtful = 0; ///< in the queue, from the sample in which the link began; they may have no copy
    std::uint64_t unlinked = 0; ///< in the queue, which gets its link only now

    /// Whether it has a link. With a gap, only some of its messages take that.
    bool is_covered() const { return !bindings.empty() || is_draining || uses_extra_bcc; }
};

/// "yes", "unproved", "partly" or "no".
std::string_view verdict_on(bool has_link, Gap gap, Proof proof);

inline constexpr char const* k_default_exchange_remedy = "publish through a named exchange, or use --extra-bcc";

/// The queues of the applications in a vhost, sorted by name, judged by their bindings alone. Pure.
std::vector<QueueCoverage> coverage_of(topology::Model const& model, Record const& record);

/// Whether a queue that is not movable may hold messages. The broker's count of a stream can be old.
bool strands_messages(QueueCoverage const& queue, std::optional<std::uint64_t> length);

/// Whether the queue's inlet exists, and leads to it.
bool has_inlet(topology::Model const& model, std::string const& queue);

/// Whether the queue can be declared for clients that are not there yet.
bool outlives_clients(topology::Queue const& queue);

/// Whether the broker or a client deletes the queue in the normal course of things.
bool is_transient(topology::Queue const& queue, topology::QueueBehavior const& behavior);

} // namespace rmqha::site
