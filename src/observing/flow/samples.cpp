#include "flow/samples.hpp"

#include "management/counter.hpp"
#include "management/fields.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::flow {

Samples samples_in(nlohmann::json const& queue)
{
    Samples samples(management::samples_of(queue, "messages").size());
    auto const add = [&](nlohmann::json const& object, char const* name, std::int64_t Sample::*figure) {
        auto const series = management::samples_of(object, name);
        auto sample = samples.rbegin();
        for (auto one = series.rbegin(); one != series.rend() && sample != samples.rend(); ++one, ++sample) {
            (*sample).*figure += static_cast<std::int64_t>(one->second);
        }
    };
    auto const& counters = management::object_in(queue, "message_stats");
    add(counters, "publish", &Sample::published);
    add(counters, "deliver", &Sample::delivered);
    add(counters, "get", &Sample::delivered);
    add(counters, "get", &Sample::polled);
    add(counters, "redeliver", &Sample::redelivered);
    add(counters, "ack", &Sample::acknowledged);
    add(counters, "deliver_no_ack", &Sample::auto_acknowledged);
    add(counters, "get_no_ack", &Sample::auto_acknowledged);
    add(queue, "messages", &Sample::messages);
    add(queue, "messages_unacknowledged", &Sample::unacknowledged);
    return samples;
}

void add_samples(Samples& sum, Samples const& more)
{
    auto other = more.rbegin();
    for (auto one = sum.rbegin(); one != sum.rend() && other != more.rend(); ++one, ++other) {
        for (auto const figure :
             {&Sample::published, &Sample::delivered, &Sample::polled, &Sample::redelivered, &Sample::acknowledged,
              &Sample::auto_acknowledged, &Sample::messages, &Sample::unacknowledged}) {
            (*one).*figure += (*other).*figure;
        }
    }
}

} // namespace rmqha::flow
