#include "site/proof.hpp"

#include "base/units.hpp"
#include "site/names.hpp"
#include "topology/applications.hpp"
#include "transfer/room.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::site {
namespace {

using management::CounterSamples;
using transfer::rest_of;

constexpr std::uint64_t k_end_of_time = UINT64_MAX;

/// A restart sets a counter back.
std::uint64_t growth(CounterSamples const& samples, std::uint64_t from = 0, std::uint64_t to = k_end_of_time)
{
    std::uint64_t sum = 0;
    std::optional<std::uint64_t> before;
    for (auto const& [time, value] : samples) {
        sum += before && time > from && time <= to ? rest_of(value, *before) : 0;
        before = value;
    }
    return sum;
}

/// The counters that tell what has entered a queue, and what its link has taken.
struct LinkTraffic {
    Traffic::Counter const& queue;
    Traffic::Counter const& buffer;
    Traffic::Counter const& probes;
    std::uint64_t first_sample; ///< in which the buffer has counted a message or a probe

    std::uint64_t copied(std::uint64_t from, std::uint64_t to) const
    {
        return rest_of(growth(buffer.samples, from, to), growth(probes.samples, from, to));
    }
    /// Whether the samples show the beginning of the link.
    bool is_new() const { return first_sample != k_end_of_time && first_sample != buffer.samples.begin()->first; }
};

class TrafficJudge {
public:
    TrafficJudge(topology::Model const& model, Traffic const& traffic, Readings const& readings, Slot slot)
        : m_model(model), m_traffic(traffic), m_readings(readings), m_slot(slot)
    {
        for (auto const& [name, counter] : traffic.exchanges) {
            for (auto const& queue : model.route({.exchange = name}).queues) {
                m_routed[queue].total += counter.total;
                m_routed[queue].recent += growth(counter.samples);
            }
        }
    }

    void judge(QueueCoverage& queue)
    {
        auto const& counter = counter_in(m_traffic.queues, queue.name);
        auto const entered = growth(counter.samples);
        auto const routed = m_routed[queue.name].total;
        auto const link = link_of(queue);
        queue.bypassed = bypassed(queue, link);
        if (queue.bypassed > 0) {
            queue.proof = queue.bypassed < entered ? Proof::some_copied : Proof::none_copied;
            queue.note = fmt::format("{} of {} in the last {} got no copy", base::format_count(queue.bypassed),
                                     base::counted(entered, "message"), base::format_duration(k_traffic_time));
            queue.remedy = queue.uses_extra_bcc
                               ? "nothing, if extra_bcc was set after they came; else run site setup again"
                               : k_default_exchange_remedy;
        } else if (entered > 0 ||
                   (counter.total > 0 && counter.total <= (queue.uses_extra_bcc ? buffer_of(queue).total : routed))) {
            queue.proof = Proof::all_copied;
        }
        judge_backlog(queue, link);
        if (!queue.uses_extra_bcc && !queue.bindings.empty()) {
            // An exchange counts for all its queues. A restart sets the counters back, so without traffic they show
            // nothing.
            bool const is_idle =
                counter.total == 0 && counter_in(m_traffic.exchanges, "").total == 0 && has_inlet(m_model, queue.name);
            judge_publishers(queue, is_idle || (routed > 0 && counter.total > 0));
        }
    }

private:
    static Traffic::Counter const& counter_in(std::map<std::string, Traffic::Counter> const& counters,
                                              std::string const& name)
    {
        static Traffic::Counter const k_unused;
        auto const found = counters.find(name);
        return found == counters.end() ? k_unused : found->second;
    }

    Traffic::Counter const& buffer_of(QueueCoverage const& queue) const
    {
        auto const prefix = buffer_queue(m_slot, queue.name, "");
        auto const found = m_traffic.queues.lower_bound(prefix);
        return counter_in(m_traffic.queues,
                          found != m_traffic.queues.end() && found->first.starts_with(prefix) ? found->first : prefix);
    }

    LinkTraffic link_of(QueueCoverage const& queue) const
    {
        auto const& entered = counter_in(m_traffic.queues, queue.name);
        auto const& buffer = buffer_of(queue);
        auto const first = std::ranges::find_if(buffer.samples, [](auto const& sample) { return sample.second > 0; });
        return {entered, buffer, counter_in(m_traffic.exchanges, link_exchange(m_slot, queue.name)),
                first == buffer.samples.end() ? k_end_of_time : first->first};
    }

    /// Until the first probe shows that the link exists, the exchanges tell how many messages would have been copied.
    /// From then on the buffer does, but for its newest sample, which the broker may have taken before the queue's.
    std::uint64_t bypassed(QueueCoverage const& queue, LinkTraffic const& link)
    {
        auto const& entered = link.queue.samples;
        auto const& buffered = link.buffer.samples;
        auto const linked = link.first_sample;
        auto const settled = entered.empty() ? 0 : entered.rbegin()->first - 1;
        auto const since = growth(entered, linked, settled);
        auto const copied = link.copied(linked, settled);
        auto const missed = rest_of(since, copied + since / k_window_tolerance);
        if (queue.uses_extra_bcc) { // the queue may have got it later than its link
            return growth(entered, rest_of(settled, 30'000), settled) >
                           growth(buffered, rest_of(settled, 45'000), settled)
                       ? missed
                       : 0;
        }
        auto const earlier = // what an exchange has routed may be what the buffer got
            rest_of(growth(entered, 0, linked),
                    std::max<std::uint64_t>(m_routed[queue.name].recent, link.copied(0, linked)));
        return std::min(earlier + missed, growth(counter_in(m_traffic.exchanges, "").samples));
    }

    /// The samples prove nothing about messages that came before them, or together with the link's first one. A queue
    /// delivers the oldest first, so it holds such messages if it holds more than have come since.
    void judge_backlog(QueueCoverage& queue, LinkTraffic const& link) const
    {
        auto const reading = m_readings.find(queue.name);
        auto const& entered = link.queue;
        auto const linked = link.first_sample;
        bool const copied_all =
            entered.total <= rest_of(link.buffer.total, link.probes.total) + entered.total / k_window_tolerance;
        bool is_proved = false;
        if (reading != m_readings.end()) {
            auto const& held = reading->second;
            auto const older = rest_of(held.total, copied_all ? entered.total : growth(entered.samples, linked));
            // In a link's first minutes, a consumer may still hold a message from before it.
            is_proved = older == 0 && (copied_all || held.unacknowledged == 0 || !link.is_new());
            if (link.is_new() && !copied_all) { // the order within that sample is not known
                queue.doubtful =
                    std::min({older, growth(counter_in(m_traffic.exchanges, "").samples, linked - 1),
                              rest_of(growth(entered.samples, linked - 1, linked), link.copied(linked - 1, linked))});
            }
        }
        if (!is_proved && queue.proof == Proof::all_copied) {
            queue.proof = Proof::backlog_unproved;
        }
    }

    void judge_publishers(QueueCoverage& queue, bool may_use_bindings) const
    {
        auto const& binding = queue.bindings.front();
        auto const* const application = topology::application_of(m_model, queue.name);
        auto const* const exchange = m_model.exchange(binding.source);
        if (application != nullptr && !application->for_named_exchange.empty() && exchange != nullptr &&
            exchange->type == "direct" && (!may_use_bindings || queue.bypassed > 0)) {
            queue.gap = Gap::default_exchange;
            queue.proof = may_use_bindings ? queue.proof : Proof::none_copied;
            queue.note = fmt::format("{} publishes through the default exchange", application->name);
            queue.remedy =
                fmt::format(fmt::runtime(application->for_named_exchange), binding.source, binding.routing_key) +
                ", or use --extra-bcc";
        } else if (auto const shovel = m_traffic.shoveled.find(queue.name); shovel != m_traffic.shoveled.end()) {
            queue.gap = Gap::default_exchange;
            queue.note = fmt::format(R"(shovel "{}" delivers to it directly)", shovel->second);
            queue.remedy = "give the shovel a dest-exchange, or use --extra-bcc";
        } else if (bool const is_sure = m_traffic.addressed.contains(queue.name);
                   is_sure || m_traffic.has_open_addresses) {
            queue.gap = Gap::default_exchange;
            queue.note = is_sure ? "an AMQP 1.0 client sends to it directly"
                                 : "it is not known whether AMQP 1.0 clients send to it directly";
            queue.remedy = "have them send to /exchanges/NAME/KEY, or use --extra-bcc";
        }
    }

    topology::Model const& m_model;
    Traffic const& m_traffic;
    Readings const& m_readings;
    Slot m_slot;
    std::map<std::string, management::Counter> m_routed; ///< by queue: what went to the exchanges that can reach it
};

} // namespace

void apply_traffic(std::vector<QueueCoverage>& queues, topology::Model const& model, Traffic const& traffic,
                   Readings const& readings, Record const& record)
{
    // A switch sends messages through the default exchange if they came that way, and the samples show that late.
    constexpr auto k_sampling_delay = std::chrono::seconds(25);
    auto const since =
        record.settled > record.decided
            ? static_cast<std::uint64_t>(
                  std::chrono::floor<base::milliseconds>(record.settled + k_sampling_delay).time_since_epoch().count())
            : 0;
    TrafficJudge judge(model, traffic, readings, record.active);
    for (auto& queue : queues) {
        if (queue.is_covered()) {
            judge.judge(queue);
        } else if (queue.gap == Gap::default_exchange && traffic.queues.contains(queue.name)) {
            queue.bypassed = growth(traffic.queues.at(queue.name).samples, since);
        }
    }
}

} // namespace rmqha::site
