#pragma once

#include "site/holder.hpp"
#include "site/pair.hpp"
#include "site/readings.hpp"
#include "site/shortfall.hpp"
#include "site/trim_report.hpp"
#include "site/unbound.hpp"
#include "site/watermark.hpp"

namespace rmqha::site {

/// The copies of one vhost, and what is known about their originals. Internal to src/site.
class VhostTrimmer {
public:
    /// `earlier`: the last report of any process.
    VhostTrimmer(Pair& pair, std::string vhost, std::optional<base::milliseconds> max_hold, TrimReport earlier);

    /// Consumes from the copy queues that the standby has now, but for those of unbound links. Throws Error.
    void subscribe(Unbound const& unbound);
    /// Takes a sample of each queue at the active site. `standby_cluster` is in the names of the buffers. Throws Error,
    /// also if the site has lost its data.
    void observe(std::string const& standby_cluster);

    /// Adds what it has last observed.
    void add_to(TrimReport& report) const;
    /// After a round in which the active site was not observed.
    void interrupt();
    /// Gives the copies of a queue back until the next subscribe(). Returns Holder::routed().
    std::uint64_t release(std::string const& queue);

    /// The queue's link or one of its taps has only just been made. `backlog`: the messages that were there before.
    void note_new_tap(std::string const& queue, std::uint64_t backlog);

    /// Returns how many copies were deleted.
    std::uint64_t trim();

    /// Takes what has arrived, and adds what to wait for. Returns whether there may be more already.
    bool receive(std::vector<pollfd>& descriptors);

private:
    struct Copies {
        Watermark watermark;
        std::unique_ptr<Holder> holder;
        std::unique_ptr<Holder> expired{};
        Freshness queue{};
        Freshness buffer{};
        std::optional<base::milliseconds> timeout{};
        std::set<std::string> older_consumers{}; ///< than `timeout`
        bool has_stale_taps = false;

        void interrupt();
    };

    /// What must outlast a lost connection.
    struct Ledger {
        base::TimePoint uncounted_until{}; ///< what a late tap has missed shows in the next two only then
        Shortfall by_counters{};
        Shortfall by_lengths{};
        std::uint64_t published = 0;
        std::uint64_t buffered = 0;
    };

    struct Observation;
    void observe_queue(Observation& seen, std::string const& name, Copies& copies);
    std::optional<Sample> sample_of(Observation& seen, std::string const& name, Copies& copies) const;
    void compare_traffic(Observation& seen, std::string const& name, Holder const& holder);
    TrimReport report_of(Observation const& seen);
    std::unique_ptr<Holder> hold(std::string const& queue);

    Pair& m_pair;
    std::string m_vhost;
    std::optional<base::milliseconds> m_max_hold;
    std::map<std::string, Copies> m_queues; ///< by the application's queue
    std::map<std::string, Ledger> m_ledgers;
    TrimReport m_earlier;
    TrimReport m_report; ///< of this vhost
    Readings m_standby;
};

} // namespace rmqha::site
