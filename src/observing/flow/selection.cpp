#include "flow/selection.hpp"

#include "management/site_objects.hpp"

#include <algorithm>
#include <tuple>

namespace rmqha::flow {

namespace {

enum class Urgency { suspected, has_waiting_messages, other };

struct Candidate {
    Queue queue;
    Urgency urgency = Urgency::other;
    Time examined{};
};

/// Only the statistics have its size in bytes.
bool may_be_full(Queue const& queue)
{
    return queue.ready + queue.delayed > 0 && queue.type != "stream" &&
           (!reached_limit(queue).empty() || queue.behavior.max_length_bytes);
}

std::optional<Candidate> candidate_of(management::Queue const& listed, SelectionBasis const& basis,
                                      Behaviors& behaviors)
{
    bool const may_have_dropped = basis.has_new_drops && listed.type == "quorum";
    bool const consumed = listed.consumers > 0U;
    bool const is_suspect = !basis.suspects.empty() && basis.suspects.contains({listed.vhost, listed.name});
    if (!listed.messages || (listed.messages == 0U && !may_have_dropped && !is_suspect)) {
        return std::nullopt;
    }
    if (management::is_site_object(listed.name)) { // `site run` holds their messages on purpose
        return std::nullopt;
    }
    Candidate candidate{.queue = behaviors.queue_of(listed)};
    auto& queue = candidate.queue;
    queue.needs_balance = is_suspect || queue.delayed + queue.dead_letters > 0;
    auto const limits = basis.thresholds.of(listed.vhost, listed.name);
    auto const* const totals = value_of(basis.cluster.totals);
    auto const* const progress = basis.history.find(queue_progress_key(queue.key));
    bool const pins_log = queue.type == "quorum" && queue.unacknowledged > 0 && consumed &&
                          !node_short_of_disk(listed, basis.cluster).empty();
    bool const suspected =
        queue.needs_balance ||
        (may_have_dropped && queue.behavior.delivery_limit && !queue.behavior.dead_letter_exchange) ||
        (queue.behavior.overflow != topology::Overflow::drop_head && !reached_limit(queue).empty()) ||
        (progress != nullptr && progress->stalled_for() >= limits.stuck_after && consumed) || pins_log ||
        (basis.cluster.has_alarm && consumed && queue.unacknowledged > 0);
    bool const followed = consumed && listed.messages > 0U &&
                          (basis.request.remembers || (totals != nullptr && totals->redelivered > 0.0));
    bool const aged = limits.message_age_max && queue.type == "classic" && listed.messages > 0U;
    bool const is_unserved =
        consumed && queue.ready > 0 && queue.unacknowledged == 0 && queue.behavior.single_active_consumer;
    if (!suspected && !followed && !aged && !is_unserved && !may_be_full(queue)) {
        return std::nullopt;
    }
    candidate.urgency = suspected         ? Urgency::suspected
                        : queue.ready > 0 ? Urgency::has_waiting_messages
                                          : Urgency::other;
    candidate.examined = progress != nullptr ? progress->seen : Time{};
    return candidate;
}

} // namespace

std::vector<Queue> queues_to_examine(SelectionBasis const& basis, Behaviors& behaviors)
{
    std::vector<Candidate> candidates;
    for (auto const* const listed : basis.cluster.queues) {
        if (basis.request.focus) {
            if (basis.request.focus(*listed)) {
                candidates.push_back({.queue = behaviors.queue_of(*listed)});
                candidates.back().queue.needs_balance = true;
            }
        } else if (auto candidate = candidate_of(*listed, basis, behaviors)) {
            candidates.push_back(std::move(*candidate));
        }
    }
    std::ranges::stable_sort(candidates, [](Candidate const& a, Candidate const& b) {
        return std::tie(a.urgency, a.examined, b.queue.ready) < std::tie(b.urgency, b.examined, a.queue.ready);
    });
    std::vector<Queue> queues;
    queues.reserve(candidates.size());
    for (auto& candidate : candidates) {
        queues.push_back(std::move(candidate.queue));
    }
    return queues;
}

std::string node_short_of_disk(management::Queue const& queue, Cluster const& cluster)
{
    for (auto const& node : cluster.short_of_disk) {
        if (queue.leader == node || std::ranges::count(queue.members, node) > 0 ||
            std::ranges::count(queue.mirrors.known(), node) > 0) {
            return node;
        }
    }
    return {};
}

} // namespace rmqha::flow
