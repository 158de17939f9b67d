#pragma once

#include "base/advice.hpp"
#include "migration/facts.hpp"
#include "migration/policies.hpp"
#include "release/features.hpp"
#include "topology/difference.hpp"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::migration {

/// Whether a queue can become a quorum queue. The later one counts where several apply.
enum class Verdict {
    done, ///< it is no classic queue
    ready,
    configuration, ///< after a setting of the brokers, or a policy
    unknown,       ///< what decides could not be asked, or is not understood
    clients,       ///< some programs must be changed first
    meaning,       ///< it would behave differently, which somebody has to accept
    stays_classic, ///< no quorum queue can do what it does
};
/// "ready", "configuration", "clients", "meaning", "stays-classic", ...
std::string_view to_string(Verdict verdict);

/// One thing that the verdict comes from; with `ready` only to be known.
struct Reason {
    Verdict verdict = Verdict::ready;
    std::string key; ///< "x-max-priority", "global-prefetch": what --accept names
    std::string text{};
    base::Advice remedy{};              ///< a full sentence, or empty
    std::vector<std::string> clients{}; ///< which programs, by user, address and name
    std::string setting{};              ///< line of rabbitmq.conf that helps, on every node
    bool acceptable = true;             ///< --accept overrides it
};

/// The key of a queue that does not answer. Such a queue is skipped, and does not hold up the others.
inline constexpr auto k_queue_down = "down";

inline constexpr auto k_transient = "transient";

/// Of the brokers where the quorum queues will be; an unreadable one counts as the newest.
release::Version target_version(Facts const& facts);

/// Why a classic queue cannot be a quorum queue at all; empty when it can. A queue of a plugin can only when
/// "plugin-queue" is accepted. Pure.
std::vector<Reason> reasons_to_stay(topology::Queue const& queue, Facts const& facts,
                                    std::set<std::string> const& accepted);

/// The vhost of a queue before the migration, and the vhost of its successor afterwards.
struct Models {
    topology::Model const& before;
    topology::Model const& after;
};

/// What stands against replacing the queue, or is good to know, besides the differences that the model finds. Pure.
/// Source: what quorum queues of 3.10.8, 4.0.5 and 4.3.6 answer to declares and consumers.
std::vector<Reason> reasons_of(Successor const& queue, Facts const& facts, Models const& models);

/// A difference of the model as a reason; nothing for those that reasons_of() judges itself.
std::optional<Reason> reason_of(topology::Difference const& difference, Facts const& facts, Models const& models);

} // namespace rmqha::migration
