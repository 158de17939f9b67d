#include "cmd/cli/change.hpp"
#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/queue/arguments.hpp"
#include "cmd/queue/commands.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "policy/key.hpp"
#include "policy/requests.hpp"
#include "queues/arguments.hpp"
#include "session/connection.hpp"
#include "session/management.hpp"
#include "setup/arguments.hpp"
#include "topology/pitfalls.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {

namespace {

using queues::Difference;

/// When no --deadline says otherwise: without a majority of nodes the broker takes 15 s to say so (measured).
constexpr base::milliseconds k_declare_time = std::chrono::seconds(20);

struct DeclareOptions {
    std::string name;
    QueueArguments arguments;
    bool transient = false;
    bool if_compatible = false;
    bool allow_unknown = false;
};

amqp::QueueSpec spec_of(DeclareOptions const& options)
{
    if (options.arguments.type != "classic" && options.transient) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("--transient: a {} is always durable", noun_of(options.arguments.type)),
                          "Add --type classic for a transient queue.");
    }
    return {.name = options.name, .durable = !options.transient, .arguments = table_of(options.arguments)};
}

/// As the management API writes them.
management::PolicyQueue asked_queue(DeclareOptions const& options, amqp::Table const& arguments)
{
    management::PolicyQueue queue;
    queue.name = options.name;
    queue.type = options.arguments.type;
    for (auto const& field : arguments) {
        std::visit(
            [&](auto const& value) {
                using Type = std::decay_t<decltype(value)>;
                if constexpr (std::is_same_v<Type, bool> || std::is_same_v<Type, std::int64_t> ||
                              std::is_same_v<Type, double> || std::is_same_v<Type, std::string>) {
                    queue.arguments[field.name] = base::json_text(nlohmann::json(value));
                }
            },
            field.value.data);
    }
    return queue;
}

/// Where the queue that is there differs; nothing when that cannot be learnt.
std::optional<std::vector<Difference>> differences(Context& context, DeclareOptions const& options,
                                                   amqp::QueueSpec const& spec)
{
    constexpr base::milliseconds k_patience{3'000};
    try {
        session::Management api(context, std::min(context.deadline(k_declare_time), context.clock.now() + k_patience));
        auto const result = api.get(management::queue_path(context.settings().vhost, options.name));
        auto const answer = management::read_policy_queue(result);
        auto const state = management::read_queue(result);
        auto const* const there = management::value_of(answer);
        auto const* const told = management::value_of(state);
        if (there == nullptr || !*there || told == nullptr) {
            return std::nullopt;
        }
        auto found = queues::differences_of(asked_queue(options, spec.arguments), **there);
        auto const compare_flag = [&found](char const* what, bool asked, bool seen) {
            if (asked != seen) {
                found.push_back({.what = what, .asked = asked ? "true" : "false", .there = seen ? "true" : "false"});
            }
        };
        compare_flag("durable", spec.durable, told->durable);
        compare_flag("auto_delete", spec.auto_delete, told->auto_delete);
        return found;
    } catch (base::Error const&) {
        return std::nullopt; // the broker's own words must do
    }
}

std::string table_of(std::vector<Difference> const& differences, int width)
{
    output::Table table({{"ARGUMENT"}, {.heading = "REQUESTED", .wraps = true}, {.heading = "CURRENT", .wraps = true}});
    for (auto const& one : differences) {
        table.add({one.what, one.asked.empty() ? "-" : one.asked, one.there.empty() ? "-" : one.there});
    }
    return table.render({.width = width});
}

/// Why a queue is not declared over the one that is there.
struct Refusal {
    base::ExitCode code = base::ExitCode::data;
    std::string reason;
    std::optional<bool> same_kind; ///< nothing: that could not be compared
};

std::string way_out(Refusal const& refusal, bool if_compatible)
{
    if (refusal.same_kind == false) {
        return "The existing queue is of another kind. Delete it, or choose another name.";
    }
    if (refusal.same_kind) {
        return "Request the same arguments, accept the existing queue with --if-compatible, or delete it first. Limits "
               "can also be set by policy.";
    }
    return if_compatible
               ? "Comparing it with the existing queue requires the management API and a user with the tag management."
               : "Request the same arguments, or delete the queue first. Limits can also be set by policy.";
}

/// What is there is another queue, or one with other arguments: shows both. Returns when that is accepted.
void compare(Context& context, DeclareOptions const& options, Refusal const& refusal,
             std::optional<std::vector<Difference>> const& found)
{
    auto const text = !found || found->empty() ? "" : "\n" + table_of(*found, context.console.width());
    if (options.if_compatible && refusal.same_kind.value_or(false)) {
        context.console.note(fmt::format("queue \"{}\" exists with other arguments:{}", options.name, text));
        return;
    }
    throw base::Error(refusal.code, fmt::format("queue \"{}\": {}{}", options.name, refusal.reason, text),
                      way_out(refusal, options.if_compatible));
}

void answer(Context& context, DeclareOptions const& options, amqp::QueueState const& state, bool is_new)
{
    auto& console = context.console;
    if (context.wants_table()) {
        console.answer_line(fmt::format("{} \"{}\": {} messages, {} consumers", noun_of(options.arguments.type),
                                        state.name, base::format_count(state.messages),
                                        base::format_count(state.consumers)));
    } else {
        answer_json(context, output::document({{"vhost", context.settings().vhost},
                                               {"name", state.name},
                                               {"type", options.arguments.type},
                                               {"messages", state.messages},
                                               {"consumers", state.consumers},
                                               {"changed", is_new}}));
    }
}

/// Whether there is a queue of that name.
bool exists(amqp::Channel& channel, std::string const& name, base::TimePoint deadline)
{
    if (name.empty()) {
        return false; // the broker makes one up
    }
    try {
        channel.declare_queue({.name = name, .passive = true}, deadline);
        return true;
    } catch (amqp::Failure const& failure) { // one whose node is down is not found either, and cannot be declared
        if (failure.cause() != amqp::Cause::no_queue) {
            throw;
        }
        return false;
    }
}

/// Leaves the channel open. Any other refusal is for the declaration to report.
bool is_missing(amqp::Channel& channel, std::string const& name, base::TimePoint deadline)
{
    try {
        if (exists(channel, name, deadline)) {
            return false;
        }
    } catch (amqp::Failure const& failure) {
        if (failure.kind() != amqp::FailureKind::channel_closed && failure.kind() != amqp::FailureKind::denied) {
            throw;
        }
    }
    channel.reopen(deadline);
    return true;
}

/// What declaring it would do. Throws what would be said against a queue that is there.
void foresee(Context& context, DeclareOptions const& options, amqp::QueueSpec const& spec, bool there)
{
    auto& console = context.console;
    auto found = there ? differences(context, options, spec) : std::vector<Difference>();
    if (found) { // the broker does not look at arguments it does not know
        std::erase_if(*found,
                      [](Difference const& one) { return !queues::of_kind(one) && !one.what.starts_with("x-"); });
    }
    if (!found) {
        console.warn_incomplete(
            "cannot compare the existing queue with the request: this requires the management API and a user "
            "with the tag management");
    } else if (!found->empty()) {
        compare(context, options, {.reason = "exists with other arguments", .same_kind = queues::same_kind(*found)},
                found);
    }
    if (!context.wants_table()) {
        answer_json(context, output::document({{"vhost", context.settings().vhost},
                                               {"name", spec.name},
                                               {"type", options.arguments.type},
                                               {"outcome", there ? "is there already" : "would be declared"},
                                               {"changed", false}}));
        return;
    }
    auto const what = fmt::format("\"{}\" in vhost \"{}\"", spec.name, context.settings().vhost);
    console.answer_line(there ? fmt::format("queue {} already exists", what)
                              : fmt::format("would declare {} {}", noun_of(options.arguments.type), what));
}

/// The policies that may supply what at-least-once dead-lettering lacks; none if it lacks nothing, or they cannot be
/// read.
std::vector<policy::Policy> supplying_policies(Context& context, management::PolicyQueue const& queue)
{
    if (!policy::lacks_for_at_least_once(queue.arguments, "x-")) {
        return {};
    }
    try {
        session::Management api(context, policy::k_policy_time);
        return policy::get_policies(api, queue.vhost);
    } catch (base::Error const& error) {
        context.console.note(fmt::format("the policies are not known: {}", error.what()));
        return {};
    }
}

/// The broker accepts any name, and drops the dead letters while there is no such exchange.
bool lacks_exchange(amqp::Channel& channel, std::string const& name, base::TimePoint deadline)
{
    try {
        if (!name.empty()) {
            channel.declare_exchange({.name = name, .passive = true}, deadline);
        }
        return false;
    } catch (amqp::Failure const& failure) {
        channel.reopen(deadline);
        return failure.cause() == amqp::Cause::no_exchange;
    }
}

base::ExitCode declare(Context& context, DeclareOptions const& options)
{
    auto const spec = spec_of(options);
    for (auto const& argument : options.allow_unknown ? amqp::Table() : spec.arguments) {
        setup::refuse_misspelt("argument", argument.name, setup::known_arguments());
    }
    auto asked = asked_queue(options, spec.arguments);
    asked.vhost = context.settings().vhost;
    auto const policies = supplying_policies(context, asked);
    auto const deadline = deadline_after_login(context, k_declare_time);
    auto connector = make_connector(context, "queue declare");
    auto attempt = connector.connect(deadline);
    auto pitfalls = topology::argument_pitfalls(
        asked, {policies, policy::rules_of(attempt.server ? attempt.server->version : std::string())});
    if (auto const exchange = options.arguments.dead_letter_exchange.value_or("");
        lacks_exchange(*attempt.channel, exchange, deadline)) {
        pitfalls.push_back(topology::missing_exchange({topology::Kind::queue, spec.name}, exchange, asked.vhost));
    }
    if (!pitfalls.empty() && is_missing(*attempt.channel, spec.name, deadline)) { // else nothing is declared
        topology::refuse_pitfalls(pitfalls, context.accepted());
    }
    if (context.dry_run()) {
        foresee(context, options, spec, exists(*attempt.channel, spec.name, deadline));
        attempt.channel->close(deadline);
        return base::ExitCode::ok;
    }
    bool const is_new = !context.wants_table() && is_missing(*attempt.channel, spec.name, deadline);
    amqp::QueueState state;
    try {
        state = attempt.channel->declare_queue(spec, deadline);
    } catch (amqp::Failure const& failure) {
        if (failure.cause() != amqp::Cause::inequivalent) {
            throw;
        }
        auto const found = differences(context, options, spec);
        compare(
            context, options,
            {.code = failure.code(), .reason = failure.what(), .same_kind = queues::same_kind(failure.what(), found)},
            found);
        attempt.channel->reopen(deadline);
        state = attempt.channel->declare_queue({.name = options.name, .passive = true}, deadline);
    }
    attempt.channel->close(deadline);
    answer(context, options, state, is_new);
    return base::ExitCode::ok;
}

} // namespace

void add_queue_declare(Command queue)
{
    auto const options = std::make_shared<DeclareOptions>();
    auto const sub = queue.add_command("declare", "Declare a queue, or check that it exists with the same arguments");
    sub.add_text("name", options->name, "QUEUE", "name of the queue").required();
    add_queue_arguments(sub, options->arguments);
    sub.add_flag("--transient", options->transient,
                 "declare a classic queue that does not survive a restart of its node");
    sub.add_flag("--if-compatible", options->if_compatible,
                 "accept an existing queue of the same kind with other arguments");
    sub.add_flag("--allow-unknown", options->allow_unknown, "accept an --argument that looks misspelt");
    add_accept(sub, {"dead-letters", "dead-letter-strategy", "delivery-limit", "overflow"},
               "declare it although this setting loses messages or has no effect; repeat for more");
    sub.set_examples(
        {{"rmqha queue declare jobs", "declare a quorum queue"},
         {"rmqha queue declare jobs --max-length 100000 --overflow reject-publish", "refuse messages above a limit"},
         {"rmqha queue declare events --type stream --max-age 7d",
          "declare a stream, which keeps messages after they are read"},
         {"rmqha queue declare jobs --argument x-max-in-memory-length:int=0", "set any other argument"}});
    sub.set_action({needs::k_client, Effect::changes, Scope::vhost}, without_question(declare), options);
}

} // namespace rmqha::cmd
