#include "flow/gaps.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::flow {
namespace {

using codes::Fact;

/// What the broker's figures cannot show.
void add_unseen(Evidence const& evidence, Cluster const& cluster, Request const& request, std::vector<Gap>& gaps)
{
    std::vector<std::string> uncounted;
    std::vector<std::string> scheduling;
    for (auto const& [key, queue] : evidence.facts.queues) {
        auto const* const progress = evidence.history.find(queue_progress_key(key));
        if (progress == nullptr || progress->stalled_for() < evidence.limits_of(key).stuck_after) {
            continue;
        }
        auto const has_counters = [&](Consumer const& one) {
            return evidence.history.find(channel_progress_key(one.channel)) != nullptr;
        };
        if (may_hold_scheduled(queue)) {
            scheduling.push_back(key.second);
        } else if (!queue.consumers.empty() && std::ranges::none_of(queue.consumers, has_counters)) {
            uncounted.push_back(key.second);
        }
    }
    std::vector<std::string> undated;
    for (auto const* const listed : cluster.queues) {
        auto const examined = evidence.facts.queues.find({listed->vhost, listed->name});
        if (listed->messages > 0U && listed->type != "stream" && (!request.focus || request.focus(*listed)) &&
            evidence.thresholds.of(listed->vhost, listed->name).message_age_max &&
            (listed->type != "classic" ||
             (examined != evidence.facts.queues.end() && !examined->second.head_timestamp))) {
            undated.push_back(listed->name);
        }
    }
    auto const add = [&](Fact fact, std::vector<std::string> const& queues, char const* reason,
                         base::Advice const& remedy) {
        if (!queues.empty()) {
            auto const more = queues.size() > 1 ? fmt::format(" and {} more", queues.size() - 1) : "";
            gaps.push_back({Gap::Kind::unsupported, fact,
                            fmt::format(R"(queue "{}"{}: {})", queues.front(), more, reason), remedy});
        }
    };
    add(Fact::acknowledgements, uncounted,
        "its consumers hold messages, and the broker does not count the acknowledgements of MQTT and AMQP 1.0",
        "check in the application that they work");
    add(Fact::acknowledgements, scheduling, "its workers hold tasks, probably until their ETA, and no other task waits",
        "with Celery, celery inspect scheduled lists them");
    add(Fact::timestamps, undated, "the age of its messages is not known",
        "the broker reports it only for classic queues whose publishers set the timestamp");
    if (std::ranges::any_of(evidence.facts.channels,
                            [&](auto const& one) { return may_send_replies(one.second, evidence); })) {
        gaps.push_back({Gap::Kind::unsupported, Fact::publishers,
                        "what consumers send to the default exchange: this release counts direct replies as dropped",
                        "RabbitMQ 4.2 tells them apart"});
    }
}

/// Consumers that hold messages and have not been seen to settle any: stuck, or at a long job.
void add_undecided(Evidence const& evidence, Cluster const& cluster, Request const& request, std::vector<Gap>& gaps)
{
    std::uint64_t count = 0;
    auto observed = Time::duration::zero();
    for (auto const* const listed : cluster.queues) {
        QueueKey const key{listed->vhost, listed->name};
        if (!(listed->consumers > 0U) || listed->messages <= listed->messages_ready ||
            listed->messages_unacknowledged == 0U || (request.focus && !request.focus(*listed))) {
            continue;
        }
        auto const examined = evidence.facts.queues.find(key);
        auto const* const progress = evidence.history.find(queue_progress_key(key));
        auto const stalled = progress != nullptr ? progress->stalled_for() : Time::duration::zero();
        bool const moves =
            (progress != nullptr && progress->since > progress->first && stalled == Time::duration::zero()) ||
            (examined != evidence.facts.queues.end() && examined->second.traffic.acknowledged.rate > 0);
        if (!moves && stalled < evidence.thresholds.of(key.first, key.second).stuck_after) {
            ++count;
            observed = std::max(observed, stalled);
        }
    }
    if (count == 0 || value_of(cluster.totals) == nullptr) {
        return;
    }
    auto const holders = fmt::format("the consumers of {} hold messages", base::counted(count, "queue"));
    gaps.push_back({Gap::Kind::undecided, Fact::progress,
                    observed > Time::duration::zero()
                        ? fmt::format("{}; no acknowledgement for {}: too early to call them stuck (see stuck_after)",
                                      holders, span_text(observed))
                        : holders + "; a single run cannot show whether they are stuck",
                    request.remembers ? "" : "add --observe DURATION, or run monitor check with --state-file"});
}

} // namespace

void add_open_questions(Evidence const& evidence, Cluster const& cluster, Request const& request,
                        std::vector<Gap>& gaps)
{
    add_undecided(evidence, cluster, request, gaps);
    add_unseen(evidence, cluster, request, gaps);
}

} // namespace rmqha::flow
