#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/diagnosis.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::flow {

namespace {

constexpr std::uint64_t k_least_bytes = std::uint64_t{64} << 20U;
constexpr std::uint64_t k_least_entries = 100;
constexpr std::uint64_t k_entries_per_message = 10;
constexpr std::size_t k_most_of_a_kind = 3;

/// A quorum queue can cut its log only up to its oldest unsettled message.
std::optional<Problem> pinned_log(DiskUse const& use, Facts const& facts)
{
    auto const queue = facts.queues.find(use.queue);
    if (queue == facts.queues.end() ||
        !(use.log_entries >= std::max(k_least_entries, k_entries_per_message * use.messages))) {
        return std::nullopt;
    }
    auto const holders = idle_holders(queue->second, facts);
    if (holders.empty()) {
        return std::nullopt;
    }
    return Problem{.evidence = fmt::format("its log keeps {} entries on disk for {}, because {} {} not acknowledge",
                                           base::format_count(*use.log_entries), base::counted(use.messages, "message"),
                                           connections_text(holders, facts), holders.size() > 1 ? "do" : "does"),
                   .remedy = "have the messages redelivered, so that the log can be cut: " + close_command(holders),
                   .connections = holders};
}

std::optional<Problem> large_queue(DiskUse const& use, Facts const& /*facts*/)
{
    if (use.type == "stream" || !(use.bytes >= k_least_bytes)) {
        return std::nullopt;
    }
    return Problem{.evidence =
                       fmt::format("it holds {} in {}, and {} is short of disk space", base::format_size(*use.bytes),
                                   base::counted(use.messages, "message"), use.node),
                   .remedy = "consume its messages, or save them to another disk and purge it: " +
                             queue_command("rmqha queue purge --save FILE", use.queue)};
}

/// The broker reports no bytes for streams, and never removes the last segment.
std::optional<Problem> large_stream(DiskUse const& use, Facts const& /*facts*/)
{
    if (use.type != "stream" || !(use.segments > 1U)) {
        return std::nullopt;
    }
    return Problem{.evidence = fmt::format("it keeps {} segments, by default of 500 MB each, and {} is short of disk "
                                           "space",
                                           base::format_count(*use.segments), use.node),
                   .remedy = "lower its max-length-bytes or max-age by policy; the broker then deletes old segments"};
}

} // namespace

void add_disk_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    auto uses = evidence.facts.disk_use;
    auto const add_largest = [&](auto size, auto rule) {
        std::ranges::stable_sort(uses, [&](DiskUse const& a, DiskUse const& b) { return a.*size > b.*size; });
        std::size_t added = 0;
        for (auto const& use : uses) {
            if (auto problem = added < k_most_of_a_kind ? rule(use, evidence.facts) : std::nullopt) {
                problem->code = k_queue_disk;
                problem->queue = use.queue;
                problem->cause = "disk " + use.node; // that of ALARM-DISK and DISK-LOW
                out.push_back(std::move(*problem));
                ++added;
            }
        }
    };
    add_largest(&DiskUse::log_entries, pinned_log);
    add_largest(&DiskUse::bytes, large_queue);
    add_largest(&DiskUse::segments, large_stream);
}

} // namespace rmqha::flow
