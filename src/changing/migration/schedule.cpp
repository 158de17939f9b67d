#include "migration/schedule.hpp"

#include "migration/spare.hpp"
#include "session/workers.hpp"
#include "topology/message_count.hpp"

#include <algorithm>

namespace rmqha::migration {
namespace {

template <typename Number>
Number number_for(std::map<std::string, Number> const& numbers, std::string const& queue)
{
    auto const found = numbers.find(queue);
    return found == numbers.end() ? 0 : found->second;
}

std::string with_padded_numbers(std::string_view name)
{
    constexpr std::size_t k_width = 20;
    constexpr auto const* k_digits = "0123456789";
    std::string padded;
    while (!name.empty()) {
        auto const digits = std::min(name.find_first_not_of(k_digits), name.size());
        auto const length = std::max<std::size_t>(digits, 1);
        padded.append(digits > 0 && digits < k_width ? k_width - digits : 0, '0').append(name.substr(0, length));
        name.remove_prefix(length);
    }
    return padded;
}

/// In seconds, for one node on two cores: see tests/bench/README.md.
struct Costs {
    double queue;
    double round_trips; ///< of each queue
    double binding;
    double message;
};
constexpr Costs k_in_place{.queue = 0.055, .round_trips = 80, .binding = 0.005, .message = 1.0 / 4500};
constexpr Costs k_elsewhere{.queue = 0.03, .round_trips = 30, .binding = 0.002, .message = 1.0 / 9000};

} // namespace

Workload workload_of(Facts const& facts)
{
    Workload workload{.queue_room = facts.queue_room,
                      .connection_room = facts.connection_room,
                      .round_trip = facts.round_trip,
                      .nodes = facts.nodes,
                      .default_exchange_used = facts.default_exchange_used,
                      .version = facts.source.version};
    std::map<std::string, std::string> owners; // of a queue: itself, or the one that it is the spare queue of
    for (auto const& queue : facts.source.queues) {
        auto const& owner = owners[queue.name] = original_of(queue).value_or(queue.name);
        workload.messages[owner] += number_for(facts.messages, queue.name);
    }
    for (auto const& exchange : facts.source.exchanges) {
        if (exchange.type == "x-consistent-hash" || exchange.type == "x-modulus-hash") {
            workload.hash_exchanges.insert(exchange.name);
        }
    }
    for (auto const& binding : facts.source.bindings) {
        if (binding.destination.kind == topology::Kind::queue) {
            auto const& owner = owners[binding.destination.name];
            ++workload.bindings[owner];
            if (workload.hash_exchanges.contains(binding.source)) {
                workload.shards.insert(owner);
            }
        }
    }
    return workload;
}

bool is_named_before(std::string const& left, std::string const& right)
{
    return std::pair(with_padded_numbers(left), left) < std::pair(with_padded_numbers(right), right);
}

std::vector<Group> groups_of(std::vector<std::string> const& queues, Workload const& workload)
{
    constexpr std::uint64_t k_most_queues = 200;
    constexpr std::uint64_t k_most_messages =
        200'000; // so that no queue is half replaced for much longer than it takes
    // Clients need room for queues, too.
    auto const most_queues = std::clamp<std::uint64_t>(workload.queue_room.value_or(UINT64_MAX) / 2, 1, k_most_queues);
    auto ordered = queues;
    auto const shards =
        std::ranges::stable_partition(ordered, [&](std::string const& one) { return !workload.shards.contains(one); });
    std::ranges::sort(shards, is_named_before);
    std::vector<Group> groups;
    std::uint64_t total = 0;
    for (auto const& queue : ordered) {
        auto const messages = number_for(workload.messages, queue);
        auto const kind = workload.shards.contains(queue) ? Group::Kind::shards
                          : messages > k_small_queue      ? Group::Kind::large
                                                          : Group::Kind::small;
        total += messages;
        if (groups.empty() || groups.back().kind != kind || groups.back().queues.size() == most_queues ||
            total > k_most_messages) {
            groups.push_back({.kind = kind});
            total = messages;
        }
        groups.back().queues.push_back(queue);
    }
    return groups;
}

std::chrono::seconds duration_of(Way way, std::vector<std::string> const& queues, Workload const& workload)
{
    using Seconds = std::chrono::duration<double>;
    constexpr Seconds k_in_flight_waits{0.5};
    constexpr double k_round_trips_per_binding = 4;
    auto const& costs = way == Way::elsewhere ? k_elsewhere : k_in_place;
    auto const round_trip = Seconds(workload.round_trip).count();
    constexpr double k_round_trips_to_plan = 50;
    constexpr double k_cost_of_replicas = 2.2;
    auto const replication = workload.nodes > 1 ? k_cost_of_replicas : 1.0;
    Seconds total{k_round_trips_to_plan * round_trip};
    for (auto const& group : groups_of(queues, workload)) {
        auto const threads = static_cast<double>(
            group.kind == Group::Kind::small
                ? std::min(session::Workers::threads_for(workload.connection_room), group.queues.size())
                : 1);
        for (auto const& queue : group.queues) {
            auto const bindings = static_cast<double>(number_for(workload.bindings, queue));
            auto const round_trips =
                costs.round_trips + bindings * (way == Way::elsewhere ? 1 : k_round_trips_per_binding);
            auto const messages = static_cast<double>(number_for(workload.messages, queue));
            total += Seconds(replication * (costs.queue + bindings * costs.binding + messages * costs.message) +
                             round_trips * round_trip / threads);
        }
        total += way == Way::elsewhere ? Seconds(0) : k_in_flight_waits;
        total += way == Way::rollback_in_place ? Seconds(topology::k_tick_time) : Seconds(0);
    }
    return std::chrono::ceil<std::chrono::seconds>(total);
}

} // namespace rmqha::migration
