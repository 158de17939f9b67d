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

class TrafficJudge {
public:
    TrafficJudge(topology::Model const& model, Traffic const& traffic, Slot slot)
        : m_model(model), m_traffic(traffic), m_slot(slot)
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
        queue.bypassed = bypassed(queue);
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
        if (!queue.uses_extra_bcc && !queue.bindings.empty()) {
            judge_publishers(queue, routed > 0);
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

    /// Until the first probe shows that the link exists, the exchanges tell how many messages would have been copied.
    /// From then on the buffer does, but for its newest sample, which the broker may have taken before the queue's.
    std::uint64_t bypassed(QueueCoverage const& queue)
    {
        auto const& entered = counter_in(m_traffic.queues, queue.name).samples;
        auto const& buffered = buffer_of(queue).samples;
        auto const first = std::ranges::find_if(buffered, [](auto const& sample) { return sample.second > 0; });
        auto const linked = first == buffered.end() ? k_end_of_time : first->first;
        auto const settled = entered.empty() ? 0 : entered.rbegin()->first - 1;
        auto const& probes = counter_in(m_traffic.exchanges, link_exchange(m_slot, queue.name)).samples;
        auto const since = growth(entered, linked, settled);
        auto const copied = rest_of(growth(buffered, linked, settled), growth(probes, linked, settled));
        auto const missed = rest_of(since, copied + since / k_window_tolerance);
        if (queue.uses_extra_bcc) { // the queue may have got it later than its link
            return growth(entered, rest_of(settled, 30'000), settled) >
                           growth(buffered, rest_of(settled, 45'000), settled)
                       ? missed
                       : 0;
        }
        auto const earlier = // what an exchange has routed may be what the buffer got
            rest_of(growth(entered, 0, linked),
                    std::max<std::uint64_t>(m_routed[queue.name].recent,
                                            rest_of(growth(buffered, 0, linked), growth(probes, 0, linked))));
        return std::min(earlier + missed, growth(counter_in(m_traffic.exchanges, "").samples));
    }

    void judge_publishers(QueueCoverage& queue, bool uses_bindings) const
    {
        auto const& binding = queue.bindings.front();
        auto const* const application = topology::application_of(m_model, queue.name);
        auto const* const exchange = m_model.exchange(binding.source);
        if (application != nullptr && !application->for_named_exchange.empty() && exchange != nullptr &&
            exchange->type == "direct" && (!uses_bindings || queue.bypassed > 0)) {
            queue.gap = Gap::default_exchange;
            queue.proof = uses_bindings ? queue.proof : Proof::none_copied;
            queue.note = fmt::format("{} publishes through the default exchange", application->name);
            queue.remedy =
                fmt::format(fmt::runtime(application->for_named_exchange), binding.source, binding.routing_key) +
                ", or use --extra-bcc";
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
    Slot m_slot;
    std::map<std::string, management::Counter> m_routed; ///< by queue: what went to the exchanges that can reach it
};

} // namespace

void apply_traffic(std::vector<QueueCoverage>& queues, topology::Model const& model, Traffic const& traffic, Slot slot)
{
    TrafficJudge judge(model, traffic, slot);
    for (auto& queue : queues) {
        if (queue.is_covered()) {
            judge.judge(queue);
        } else if (queue.gap == Gap::default_exchange && traffic.queues.contains(queue.name)) {
            queue.bypassed = growth(traffic.queues.at(queue.name).samples);
        }
    }
}

} // namespace rmqha::site
