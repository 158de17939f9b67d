#include "migration/in_place.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

#include <set>

namespace rmqha::migration {

namespace {

enum class Handover { done, target_full, source_in_use };

/// Counts what a queue has received while its messages were moved.
struct Arrivals {
    int passes = 0;
    std::uint64_t messages = 0;

    Pass add(Pass const& pass)
    {
        messages += passes++ > 0 ? pass.moved : 0;
        return pass;
    }
};

/// While `from` still takes what is published, so that the order is kept: a length limit drops by it.
bool move_backlog(VhostClient& vhost, std::string const& from, std::string const& to, Arrivals& arrivals)
{
    constexpr int k_most_passes = 5;
    constexpr std::uint64_t k_few = 100;
    for (int pass = 0; pass < k_most_passes; ++pass) {
        auto const result = arrivals.add(vhost.move(from, to));
        if (result.target_full || result.moved < k_few) {
            return !result.target_full;
        }
    }
    return true;
}

/// Never a moment without a route: a message in between may arrive twice.
void hand_bindings_over(VhostClient& vhost, std::string const& from, std::string const& to)
{
    auto const bindings = vhost.bindings(from);
    auto copies = bindings;
    for (auto& binding : copies) {
        binding.destination.name = to;
    }
    vhost.bind(copies);
    vhost.unbind(bindings);
}

/// Gives `to` the messages and the bindings of `from`, and deletes `from`.
Handover hand_over(VhostClient& vhost, std::string const& from, std::string const& to, Arrivals& arrivals)
{
    constexpr int k_most_rounds = 5;
    bool const fits = move_backlog(vhost, from, to, arrivals);
    hand_bindings_over(vhost, from, to);
    for (int round = 0; fits && round < k_most_rounds; ++round) {
        if (arrivals.add(vhost.move(from, to)).target_full) {
            return Handover::target_full;
        }
        if (vhost.remove_unused(from)) {
            return Handover::done;
        }
    }
    return fits ? Handover::source_in_use : Handover::target_full;
}

base::Error not_emptied(std::string const& queue, Handover reason, std::string const& state)
{
    if (reason == Handover::target_full) {
        return {base::ExitCode::unavailable, fmt::format("queue \"{}\" is full", spare_name(queue)),
                fmt::format("{} A policy limits the spare queue: run the same command again when the queue is shorter.",
                            state)};
    }
    return {base::ExitCode::unavailable, fmt::format("queue \"{}\" still receives messages, or has consumers", queue),
            fmt::format("{} Messages sent through the default exchange cannot be redirected. Stop these publishers and "
                        "all consumers, then run the same command again.",
                        state)};
}

/// Messages get their own exchange back only if that leads to the queue already. But then new ones overtake them, so
/// the bindings go first only where publishers were seen to be idle.
Progress leave_spare(VhostClient& vhost, std::string const& queue, Arrivals arrivals)
{
    auto const spare = spare_name(queue);
    if (arrivals.passes > 0 ? arrivals.messages == 0 : vhost.is_idle(spare)) {
        hand_bindings_over(vhost, spare, queue);
    }
    auto const result = hand_over(vhost, spare, queue, arrivals);
    if (result == Handover::source_in_use) {
        throw base::Error(base::ExitCode::unavailable, fmt::format("queue \"{}\" is still in use", spare),
                          "Nothing is lost. Stop the clients that use it, then run the same command again.");
    }
    if (result == Handover::target_full) {
        return Progress::queue_full;
    }
    vhost.remove_policy(shield_name(queue));
    return Progress::complete;
}

} // namespace

std::vector<std::string> begun_queues(topology::Topology const& vhost)
{
    std::set<std::string> names;
    for (auto const& queue : vhost.queues) {
        if (auto original = original_of(queue)) {
            names.insert(std::move(*original));
        }
    }
    auto const prefix = shield_name("");
    for (auto const& policy : vhost.policies) {
        if (policy.name.starts_with(prefix)) {
            names.insert(policy.name.substr(prefix.size()));
        }
    }
    return {names.begin(), names.end()};
}

Progress replace_queue(VhostClient& vhost, std::string const& queue, Spare const& spare, Note const& note)
{
    auto const aside = spare_name(queue);
    auto const now = vhost.find(queue);
    auto existing = vhost.find(aside);
    if (!now && !existing) {
        vhost.remove_policy(shield_name(queue));
        throw base::Error(base::ExitCode::no, fmt::format("queue \"{}\": no such queue", queue),
                          "See `rmqha queue list`.");
    }
    bool const classic = now && now->type == "classic";
    if (!classic && !existing) { // all but this was done
        vhost.remove_policy(shield_name(queue));
        return Progress::complete;
    }
    if (classic && spare.shield) {
        vhost.set_policy(*spare.shield);
    }
    if (!existing) {
        vhost.declare(aside, spare.arguments);
        existing = {.name = aside, .arguments = spare.arguments};
    }
    auto const arguments = successor_arguments(*existing);
    Arrivals arrivals;
    if (classic) {
        note(fmt::format("{}: moving messages to {}", queue, aside));
        if (auto const result = hand_over(vhost, queue, aside, arrivals); result != Handover::done) {
            note(fmt::format("{}: cannot be emptied; moving messages back", queue));
            throw not_emptied(queue, result,
                              leave_spare(vhost, queue, arrivals) == Progress::complete
                                  ? "It is a classic queue with all its messages, as before."
                                  : fmt::format("It is a classic queue; some messages wait in \"{}\".", aside));
        }
    }
    if (!now || classic) {
        vhost.declare(queue, arguments); // at once: publishers may use the default exchange
    }
    note(fmt::format("{}: is a quorum queue now; moving messages back", queue));
    return leave_spare(vhost, queue, arrivals);
}

Progress restore_queue(VhostClient& vhost, std::string const& queue, Note const& note, Spare const& spare)
{
    auto const aside = spare_name(queue);
    auto const now = vhost.find(queue);
    auto existing = vhost.find(aside);
    Arrivals arrivals;
    if (!existing && now && now->type == "quorum" && !spare.arguments.empty()) {
        if (spare.shield) {
            vhost.set_policy(*spare.shield);
        }
        vhost.declare(aside, spare.arguments);
        existing = {.name = aside, .arguments = spare.arguments};
    }
    if (!existing) {
        vhost.remove_policy(shield_name(queue));
        if (now && now->type != "classic") {
            throw nothing_to_restore(queue);
        }
        return Progress::complete;
    }
    if (!now || now->type != "classic") {
        auto const classic = classic_arguments(*existing);
        if (now) {
            note(fmt::format("{}: moving messages to {}", queue, aside));
            if (!vhost.bindings(aside).empty()) {
                move_backlog(vhost, aside, queue, arrivals); // the queue has the older messages, and they stay in front
            }
            if (auto const result = hand_over(vhost, queue, aside, arrivals); result != Handover::done) {
                hand_bindings_over(vhost, aside, queue);
                throw not_emptied(queue, result,
                                  fmt::format("It is a quorum queue; some messages wait in \"{}\".", aside));
            }
        }
        vhost.declare(queue, classic);
    }
    note(fmt::format("{}: is a classic queue; moving messages back from {}", queue, aside));
    return leave_spare(vhost, queue, arrivals);
}

base::Error nothing_to_restore(std::string const& queue)
{
    return {base::ExitCode::no,
            fmt::format("queue \"{}\" is not a classic queue, and no migration of it can be undone", queue)};
}

std::vector<std::string> steps_to_replace(std::string const& queue, Spare const& spare)
{
    auto const aside = spare_name(queue);
    std::vector<std::string> steps{
        fmt::format("declare the quorum queue \"{}\"", aside),
        fmt::format("move all messages to \"{}\"", aside),
        fmt::format(R"(bind it like "{}", remove the bindings of "{}", and move the rest)", queue, queue),
        fmt::format(R"(delete "{}" if it is empty and unused, and declare it as a quorum queue)", queue),
        "move all messages back",
        fmt::format(R"(bind it again, remove the bindings of "{}", move the rest, and delete "{}")", aside, aside)};
    if (spare.shield) {
        steps.insert(steps.begin(), fmt::format(R"(set the policy "{}", which keeps other policies off "{}")",
                                                spare.shield->name, aside));
        steps.push_back(fmt::format("delete the policy \"{}\"", spare.shield->name));
    }
    return steps;
}

} // namespace rmqha::migration
