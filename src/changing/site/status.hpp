#pragma once

#include "base/advice.hpp"
#include "site/lag.hpp"
#include "site/links.hpp"
#include "site/trim_report.hpp"

namespace rmqha::site {

class Pair;

using Count = std::optional<std::uint64_t>; ///< nothing: not known

enum class ProbeResult { not_sent, passed, missing };

struct QueueStatus {
    std::string vhost;
    std::string name;
    bool is_covered = false;
    bool is_lasting = false; ///< see QueueCoverage
    Gap gap = Gap::none;
    std::string note{};
    base::Advice remedy{};
    Proof proof = Proof::all_copied;
    std::uint64_t bypassed = 0;      ///< in the last minutes, whether or not they are finished
    std::uint64_t seen_uncopied = 0; ///< unfinished, as `site run` has counted them
    std::uint64_t doubtful = 0;      ///< see QueueCoverage
    bool uses_extra_bcc = false;
    bool is_set_up = true; ///< else some of its messages may not be copied
    Count messages{};      ///< at the active site
    Count buffered{};
    Count copies{};
    std::optional<Lag> lag{};
    std::optional<LinkState> link{};
    ProbeResult probe = ProbeResult::not_sent;

    /// Messages that are neither in the buffer nor at the standby, as far as traffic and lengths show.
    Count uncopied() const;
    /// Those of its messages that have no copy, and will get none.
    Count without_copy() const { return is_covered && messages != 0U ? uncopied() : messages; }
    /// See verdict_on().
    std::string_view verdict() const;
    /// If the active site died now.
    Count lost() const;
    Count repeated() const;
};

struct SiteStatus {
    std::string name;
    std::string version{};
    std::string failure{}; ///< why nothing else is known
    base::Advice remedy{};
    bool is_down = false; ///< the failure is the site's, not that of a login or a tunnel
};

/// What was seen of both sites.
struct Status {
    std::chrono::system_clock::time_point time{};
    Record record{};
    std::vector<std::string> options{}; ///< "--active east --standby west", for remedies
    SiteStatus active{};
    SiteStatus standby{};
    std::vector<QueueStatus> queues{};
    std::optional<std::vector<std::string>> drift{};
    std::vector<std::string> pending{}; ///< see SyncReport
    std::optional<std::chrono::system_clock::time_point> synced{};
    std::vector<LinkChange> orphans{};
    std::vector<std::string> emptied_vhosts{};
    std::set<std::string> excluded_vhosts{};  ///< of the active site, which --vhosts leaves out
    std::set<std::string> forbidden_vhosts{}; ///< that it does not leave out, but in which rmqha lacks permissions
    std::string user{};                       ///< rmqha's login at the active site
    std::vector<std::string> unfenced{};      ///< users and clients that can use the standby
    std::vector<std::string> strays{};        ///< queues of the applications that hold messages at the standby
    std::vector<std::pair<std::string, QueueKey>>
        unrouted{};                ///< sites and their queues of this kind that hold messages
    std::uint64_t undelivered = 0; ///< messages that a rejoin has found
    std::optional<TrimReport> trim{};
    bool is_trimming = false;      ///< an instance of `site run` has the lock
    bool shares_link_user = false; ///< see has_shared_link_user()
    std::string probe_failure{};

    /// Why `site run` keeps copies that may no longer be needed; empty if it has not said.
    std::string why_kept(QueueStatus const& queue) const;
    /// Over all queues; nothing if it is not known of one.
    Count total(std::function<Count(QueueStatus const&)> const& value) const;
};

struct StatusOptions {
    std::optional<base::Duration> probe_timeout{}; ///< nothing sends no probes
    bool sees_new_messages = false;                ///< asks each quorum queue that was empty at its last tick
};

/// A site that fails is part of the result. Throws Error if there is no record.
Status get_status(Pair& pair, StatusOptions const& options);

} // namespace rmqha::site
