#pragma once

#include "session/amqp.hpp"
#include "session/session.hpp"
#include "topology/account.hpp"
#include "transfer/browsing.hpp"
#include "transfer/safety_copy.hpp"
#include "transfer/scan_handler.hpp"
#include "transfer/withheld.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::transfer {

struct ScanOptions {
    std::string queue;
    std::string command; ///< "queue inspect", for the names of connections
    Selection selection{};
    std::optional<std::uint64_t> count{}; ///< of selected messages
    bool removes = false;                 ///< acknowledge what the visitor has secured; a stream keeps it all the same
    std::set<std::string> accepted{};     ///< keys of differences
    std::string origin_header{};          ///< see origin_of()
    bool preview = false;                 ///< it will not run: send the broker nothing but questions
    std::optional<base::TimePoint> complete_as_of{}; ///< see inspect_for_all()

    /// A purge of all messages is of the ready ones by definition.
    bool wants_held() const { return gives_back(); }
    bool gives_back() const { return !removes || !selection.empty(); }
};

struct ScanReport {
    ScanTally tally{};
    topology::Account account{};
    bool in_use = false; ///< consumers or publishers were seen, so what was read is not a point in time
    /// That AMQP 0-9-1 does not deliver: those that a quorum queue withholds, and a stream's compressed batches. Its
    /// stored offsets count too, unless a stream listener has told them apart.
    std::uint64_t unreadable = 0;
    std::uint64_t bookkeeping = 0; ///< at most so many entries that a stream counts as messages are none
    bool has_stored_offsets = false;
    Dropped dropped{};
    base::Duration elapsed{};

    /// Whether all that was ready at the start, and wanted, was read.
    bool has_read_all() const { return account.remaining + account.unknown == 0; }
};

/// Describes the messages of a stream that cannot be read, with their number.
std::string undelivered_text(std::uint64_t messages, bool may_be_offsets);

/// Where an earlier scan of a stream has stopped.
struct StreamProgress {
    std::uint64_t next_offset = 0;
    std::uint64_t selected = 0;
};

/// Reads the messages that a queue or stream holds now, once each, in bounded memory. Unless they are removed, they
/// stay unacknowledged until the end, and then go back in their order. Warns on the console. Not thread-safe.
class Scan {
public:
    static constexpr auto k_unreadable_key = "unreadable-messages"; ///< of --accept

    /// Looks at the queue, and takes no message. Throws Error(no) when it does not exist.
    Scan(session::Session& session, ScanOptions options);

    QueueFacts const& facts() const noexcept { return m_facts; }
    ScanOptions const& options() const noexcept { return m_options; }
    /// What reading costs.
    std::vector<topology::Difference> const& differences() const noexcept { return m_differences; }
    /// Those of the differences that keep run() from starting.
    std::vector<topology::Difference> obstacles() const;
    /// Throws Error(no) for obstacles, and when the queue would deliver nothing.
    void require_readable() const;

    /// Throws as require_readable() and Consumer::run() do; report() tells how far it came.
    void run(Visitor const& visitor, std::optional<StreamProgress> earlier = {});
    ScanReport const& report() const noexcept { return m_report; }

    /// What report().unreadable is, in words.
    std::string unreadable_text() const;
    /// The ready messages of the queue now.
    std::uint64_t ready_now();
    /// Whether a stream has messages at or behind this offset. Waits a second for one.
    bool has_from(std::uint64_t offset);

private:
    messaging::ConsumeOptions consume_options() const;
    void consume(messaging::ConsumeOptions const& options, ScanHandlerOptions handling, Visitor const& visitor);
    std::optional<std::uint64_t> first_offset(messaging::StreamOffset from, base::milliseconds timeout);
    void read_stream(Visitor const& visitor, StreamProgress const& earlier);
    void read_queue(Visitor const& visitor);
    void read_ready(Visitor const& visitor, std::uint64_t ready);
    void warn_if_in_use(topology::QueueCount const& count);
    void count_withheld(topology::QueueCount const& before, base::TimePoint started);
    void settle();
    void record_returns();
    void await_return();

    session::Session& m_session;
    ScanOptions const m_options;
    base::TimePoint const m_deadline;
    session::Amqp m_amqp;
    QueueFacts const m_facts;
    Browsing const m_browsing;
    std::vector<topology::Difference> m_differences;
    topology::Evidence m_evidence;
    ScanReport m_report;
};

} // namespace rmqha::transfer
