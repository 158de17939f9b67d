#include "queues/details.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "output/console.hpp"
#include "session/management.hpp"
#include "topology/behavior.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::queues {
namespace {

constexpr base::milliseconds k_details_time = std::chrono::seconds(5);

bool collects_rates(session::Management& api)
{
    auto const overview = api.get_json("/api/overview?columns=rates_mode", "overview");
    auto const mode = management::text(overview, "rates_mode");
    return !mode.empty() && mode != "none";
}

Statistics statistics_in(nlohmann::json const& queue, bool with_rates)
{
    Statistics statistics{.memory = management::number(queue, "memory"),
                          .message_bytes = management::number(queue, "message_bytes"),
                          .transient_messages = management::transient_messages_in(queue)};
    if (with_rates && statistics.memory) { // then a missing counter has never counted
        auto const& counters = management::object_in(queue, "message_stats");
        statistics.publish_rate = management::counter_in(counters, "publish").rate;
        statistics.deliver_rate = management::counter_in(counters, "deliver_get").rate;
        statistics.ack_rate = management::counter_in(counters, "ack").rate;
        for (auto* const rate : {&statistics.publish_rate, &statistics.deliver_rate, &statistics.ack_rate}) {
            if (*rate == 0.0 && management::text(queue, "type") == "stream") { // the stream protocol is not counted
                rate->reset();
            }
        }
    }
    return statistics;
}

using DetailsByName = std::map<std::string, Details*>;

void add_settings(VhostPolicies const& policies, std::vector<Listed> const& queues, DetailsByName const& details)
{
    policy::Evaluator const evaluator(policies.all, policy::rules_of(policies.version));
    topology::Policies const in_force(policies.version, queues.front().queue.vhost, policies.all);
    for (auto const& [queue, findings] : queues) {
        management::PolicyQueue subject;
        std::tie(subject.vhost, subject.name, subject.type, subject.arguments, subject.exclusive) =
            std::tie(queue.vhost, queue.name, queue.type, queue.arguments, queue.exclusive);
        auto& settings = details.at(queue.name)->settings.emplace(policy::explanation_of(evaluator, subject));
        settings.verdicts.clear(); // they point into the evaluator
        auto const limit =
            in_force.behavior(topology::Queue{.name = queue.name, .type = queue.type, .arguments = queue.arguments})
                .delivery_limit;
        if (limit && std::ranges::count(settings.keys, "delivery-limit", &policy::KeyOrigin::key) == 0) {
            auto& standard = settings.keys.emplace_back();
            standard.key = "delivery-limit";
            standard.at_queue = std::to_string(*limit);
        }
    }
}

void add_bindings(session::Management& api, std::vector<Listed> const& queues, DetailsByName const& details)
{
    auto const& first = queues.front().queue;
    auto const path = queues.size() == 1 && management::has_address(first.name)
                          ? path_of(first) + "/bindings"
                          : "/api/bindings/" + base::percent_encoded(first.vhost);
    auto const bindings = api.get(path, topology::read_bindings, "bindings");
    for (auto const& [name, one] : details) {
        one->bindings.emplace();
    }
    for (auto const& binding : bindings) {
        if (binding.destination.kind == topology::Kind::queue && details.contains(binding.destination.name)) {
            details.at(binding.destination.name)->bindings->push_back(binding);
        }
    }
}

void add_activity(session::Management& api, std::vector<Listed> const& queues, DetailsByName const& details)
{
    auto const& first = queues.front().queue;
    if (queues.size() == 1 && management::has_address(first.name)) {
        auto const queue = api.get_json(fmt::format("{}?{}", path_of(first), management::k_with_samples), "statistics");
        auto& one = *details.at(first.name);
        one.statistics = statistics_in(queue, collects_rates(api));
        if (auto const* const consumers = management::member(queue, "consumer_details")) {
            std::ranges::transform(*consumers, std::back_inserter(one.consumers.emplace()), management::consumer_in);
        }
        return;
    }
    auto statistics = get_statistics(api, {.vhost = first.vhost, .rates = true});
    auto const consumers =
        api.get("/api/consumers/" + base::percent_encoded(first.vhost), management::read_consumers, "consumers");
    for (auto const& [name, one] : details) {
        one->statistics = statistics[{first.vhost, name}];
        one->consumers.emplace();
    }
    for (auto const& consumer : consumers) {
        if (details.contains(consumer.queue)) {
            details.at(consumer.queue)->consumers->push_back(consumer);
        }
    }
}

} // namespace

std::map<management::QueueKey, Statistics> get_statistics(session::Management& api, StatisticsQuery const& query)
{
    bool const with_rates = query.rates && collects_rates(api);
    auto path = fmt::format("/api/queues{}?columns=vhost,name,memory,message_bytes,type,durable,exclusive,slave_nodes,"
                            "messages,messages_persistent",
                            query.vhost ? "/" + base::percent_encoded(*query.vhost) : "");
    if (with_rates) {
        path += fmt::format(",message_stats&{}", management::k_with_samples);
    }
    std::map<management::QueueKey, Statistics> all;
    auto const problem = management::for_each_item(api.get(path), [&](nlohmann::json const& queue) {
        all.try_emplace({management::text(queue, "vhost"), management::text(queue, "name")},
                        statistics_in(queue, with_rates));
    });
    if (problem) {
        api.fail(*problem, "statistics of the queues");
    }
    return all;
}

std::vector<Details> get_details(session::Session& session, std::vector<Listed> const& queues,
                                 std::optional<VhostPolicies> const& policies)
{
    std::vector<Details> details(queues.size());
    DetailsByName by_name;
    for (std::size_t i = 0; i < queues.size(); ++i) {
        by_name[queues[i].queue.name] = &details[i];
    }
    if (policies) {
        add_settings(*policies, queues, by_name);
    }
    auto const end = session.clock.now() + k_details_time + base::milliseconds(queues.size());
    session::Management api(session,
                            session.settings().deadline ? std::min(end, session.deadline(k_details_time)) : end);
    for (auto const& add : {add_bindings, add_activity}) {
        try {
            add(api, queues, by_name);
        } catch (base::Error const& error) {
            session.console.detail(error.what());
        }
    }
    return details;
}

} // namespace rmqha::queues
