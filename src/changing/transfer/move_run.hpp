#pragma once

// Internal to src/transfer.

#include "base/stop.hpp"
#include "session/amqp.hpp"
#include "transfer/browsing.hpp"
#include "transfer/move.hpp"
#include "transfer/pump.hpp"
#include "transfer/room.hpp"
#include "transfer/withheld.hpp"

namespace rmqha::transfer {

/// One Move. move.cpp decides before the first delivery, move_run.cpp has the passes, move_result.cpp checks
/// afterwards.
class Move::Run {
public:
    Run(session::Session& here, session::Session& there, MoveOrder order);

    std::uint64_t messages() const { return std::min(m_source.ready, m_order.count.value_or(m_source.ready)); }
    bool empty() const { return m_source.ready == 0 && m_source.queue.type == "classic"; }
    std::string why_target_unknown() const { return m_target ? m_target->why_unknown : ""; }
    std::vector<topology::Difference> obstacles() const
    {
        return obstacles_among(m_report.differences, m_order.accepted);
    }
    MoveReport const& report() const noexcept { return m_report; }
    void run(MoveProgress const& progress);

private:
    /// What one run of the pump may take; nothing: no limit.
    struct Quota {
        std::optional<std::uint64_t> messages;
        std::optional<std::uint64_t> bytes;
    };

    bool accepts(std::string const& key) const { return topology::is_accepted(key, m_order.accepted); }
    bool is_endless() const { return m_order.follow || m_order.until_idle; }
    bool is_selective() const { return !m_order.selection.empty(); }
    std::string source_name() const;
    topology::Model const* model();
    /// Only with a target.
    Comparison comparison();
    void check_source();
    std::optional<std::string> key_without_exchange();
    void find_differences();
    void find_source_differences();

    void pump_all(MoveProgress const& progress);
    std::optional<std::uint64_t> wanted() const;
    Quota room();
    std::optional<std::uint64_t> target_bytes();
    OriginRoom::Gauges origin_gauges();
    bool origin_exists(std::string const& queue);
    messaging::ConsumeOptions reading_options(std::string const& queue);
    void add_filter(PumpOptions& options);
    PumpOptions pump_options(Forwarder& forwarder, Quota const& quota);
    /// Returns whether it had an outage.
    bool pump_once(PumpOptions const& options, MoveProgress const& progress);
    void add_up(Pump const& pump);
    bool target_holds(std::uint64_t expected);
    void clean_up();

    void check_result(bool kept_by_other);
    void warn_if_crowded();
    bool has_stopped() const { return m_report.tally.ending != Ending::complete || m_report.tally.failed > 0; }
    void count_source();
    void count_stream();
    void count_withheld();
    void settle();
    void verify();

    session::Session& m_here;
    session::Session& m_there;
    MoveOrder const m_order;
    base::TimePoint const m_deadline;
    base::Stop const m_never; ///< confirmed messages are checked after an interrupt too
    session::Amqp m_source_amqp;
    session::Amqp m_target_amqp;
    QueueFacts const m_source;
    Browsing const m_browsing;
    std::optional<QueueFacts> m_target;
    std::optional<std::unique_ptr<topology::Model const>> m_model; ///< once it was asked for
    Router m_router;
    std::optional<SafetyCopy> m_safety_copy;
    RoomPlan m_room;
    std::optional<std::uint64_t> m_target_bytes; ///< of its ready messages, where a limit makes them matter
    std::uint64_t m_target_had = 0;              ///< messages, before the move
    bool m_target_consumed = false;              ///< so its length says nothing
    std::vector<std::uint64_t> m_published;      ///< fingerprints, to verify
    std::map<std::string, bool> m_origins;       ///< whether each exists
    topology::Evidence m_evidence;
    MoveReport m_report;
};

} // namespace rmqha::transfer
