#pragma once

#include "bench/histogram.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

/// Load on a cluster, and what it shows: engine, results, verdicts, comparisons.
namespace rmqha::bench {

/// Messages, each counted once; those sent again after a reconnect are published again.
struct Counts {
    std::uint64_t published = 0;
    std::uint64_t confirmed = 0;
    std::uint64_t nacked = 0;
    std::uint64_t returned = 0; ///< mandatory, and no queue took them
    std::uint64_t consumed = 0;
    std::uint64_t published_bytes = 0; ///< of bodies
    std::uint64_t consumed_bytes = 0;  ///< of bodies

    Counts& operator+=(Counts const& other) noexcept;
    bool operator==(Counts const&) const = default;
};

/// Of the latencies of one interval. Nothing of the kind happened in it: all 0.
struct Latency {
    base::Duration p50{};
    base::Duration p99{};
    base::Duration max{};

    bool operator==(Latency const&) const = default;
};
Latency latency_of(Histogram const& histogram);

/// A second, or what was left of the last one. Those in which nothing moved are there too.
struct Interval {
    base::Duration at{}; ///< its beginning, from the end of the warm-up
    base::Duration length{};
    Counts counts;
    Latency confirm;      ///< from when it was to be published to its confirm
    Latency consume;      ///< from when it was to be published to its delivery
    double cores = 0;     ///< that this client kept busy
    bool blocked = false; ///< the broker refused to read from a publisher (connection.blocked)
};

/// Where every message is, warm-up included: the numbers in the bodies tell.
struct Account {
    std::uint64_t lost = 0;        ///< confirmed, or published without confirms, neither delivered nor left in a queue
    std::uint64_t duplicated = 0;  ///< delivered more than once
    std::uint64_t reordered = 0;   ///< delivered after a younger one of the same producer and queue
    std::uint64_t in_doubt = 0;    ///< published when the connection broke, never confirmed: they may be there or not
    std::uint64_t left = 0;        ///< still in the queues at the end
    std::uint64_t unreachable = 0; ///< likewise, or lost: no node could tell of their queues, or who read them is lost
    std::uint64_t held = 0;        ///< of those left: delivered to a consumer that has not acknowledged them

    bool operator==(Account const&) const = default;
};

/// A time in which nothing was confirmed (or delivered), though messages were waiting for it.
struct Outage {
    enum class Side { publish, consume };
    Side side = Side::publish;
    base::Duration at{}; ///< from the end of the warm-up
    base::Duration length{};

    bool operator==(Outage const&) const = default;
};

/// What kept the run from being faster.
enum class Limit { unknown, rate, client, broker, window, blocked };
std::string_view to_string(Limit limit);

/// An option of the run by its name in JSON, the unit included ("confirm_window", "body_bytes", "queue_type").
struct Setting {
    using Value = std::variant<bool, std::int64_t, double, std::string>;
    std::string name;
    Value value;

    bool operator==(Setting const&) const = default;
};

/// All that a run showed. Counts, intervals and latencies are those after the warm-up.
struct Result {
    std::string name; ///< what tells it from others in a comparison; may be empty
    std::vector<Setting> settings;
    std::string client_version;
    std::string cluster;
    std::vector<std::string> broker_versions;      ///< each once
    std::chrono::system_clock::time_point started; ///< the end of the warm-up
    base::Duration warm_up{};
    base::Duration duration{}; ///< without the warm-up
    std::string stopped_by;    ///< why it ended, in words: "the duration was over"
    bool late = false;         ///< the deadline passed before all was published, confirmed and consumed
    std::uint64_t discarded = 0; ///< messages of other publishers; not stored
    bool met_foreign = false;  ///< a message of another publisher cut it short; not stored

    std::vector<Interval> intervals;
    Counts totals;
    Counts overall; ///< with the warm-up, and with what came after the duration: what the broker has counted too
    Histogram confirm_latency;
    Histogram consume_latency;
    Histogram schedule_delay; ///< how much later than planned it was published; empty without a rate

    std::optional<Account> account;       ///< nothing when the run did not check
    std::vector<Outage> outages;          ///< those worth telling, by `at`
    base::Duration longest_publish_gap{}; ///< between two confirms (without confirms: two writes) while some were due
    base::Duration longest_consume_gap{}; ///< between two deliveries, likewise
    std::uint64_t reconnects = 0;

    std::vector<std::string> lost_agents; ///< machines that shared the load, and whose part is not, or not all, in here
    /// By how much latencies to consumers may be off, having begun by the clock of another machine.
    base::Duration clock_error{};

    base::Duration cpu{};       ///< of this client, user and system
    std::optional<double> knee; ///< of a rate that grew: messages a second up to which the cluster kept up
    Limit limit = Limit::unknown;
    std::string limit_reason; ///< in words, with the figures it rests on

    /// Messages a second over the whole duration; 0 when it is 0.
    double publish_rate() const;
    double confirm_rate() const;
    double consume_rate() const;
};

} // namespace rmqha::bench
