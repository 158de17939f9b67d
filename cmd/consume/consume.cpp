#include "cmd/cli/command.hpp"
#include "cmd/cli/differences.hpp"
#include "cmd/cli/message_options.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/tree.hpp"
#include "cmd/consume/output.hpp"

#include "base/advice.hpp"
#include "base/child.hpp"
#include "base/process.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "session/amqp.hpp"
#include "session/connection.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "transfer/address.hpp"
#include "transfer/browsing.hpp"
#include "transfer/exchange_tap.hpp"
#include "transfer/late_safety_copy.hpp"
#include "transfer/safety_copy.hpp"
#include "transfer/unacknowledged.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace rmqha::cmd {

namespace {

using messaging::OnFailure;

constexpr base::milliseconds k_peek_idle_time{1'000};

struct ConsumeOptions {
    messaging::ConsumeOptions consume;
    std::optional<std::uint16_t> prefetch;
    std::string format;
    bool null = false;
    bool no_separator = false;
    bool peek = false;
    std::optional<std::int64_t> priority;
    std::string offset;
    std::optional<std::string> exchange;
    std::vector<std::string> exchanges;
    std::vector<std::string> binding_keys;
    Where where;
    messaging::CommandOptions command;
};

std::uint16_t prefetch_of(ConsumeOptions const& options)
{
    // One that waited here for a command to end would be kept from other consumers, and the broker counts that time.
    auto const usual = options.command.argv.empty() ? messaging::ConsumeOptions{}.prefetch
                                                    : static_cast<std::uint16_t>(options.command.parallel);
    return options.peek ? std::uint16_t{0} : options.prefetch.value_or(usual);
}

messaging::StreamOffset parse_offset(std::string const& text, std::chrono::system_clock::time_point now)
{
    try {
        return messaging::parse_stream_offset(text, now);
    } catch (base::Error const& error) {
        throw base::Error(error.code(), fmt::format("--offset: {}", error.what()), error.hint());
    }
}

messaging::ConsumeOptions consuming(Context& context, ConsumeOptions const& options)
{
    auto const& settings = context.settings();
    auto result = options.consume;
    result.prefetch = prefetch_of(options);
    result.connection_attempts = settings.connection_attempts;
    result.retry_delay = settings.retry_delay;
    result.deadline = settings.deadline ? context.deadline(*settings.deadline) : base::k_never;
    if (options.peek && !result.idle_timeout) {
        result.idle_timeout = k_peek_idle_time;
    }
    if (!options.offset.empty()) {
        result.offset = parse_offset(options.offset, context.clock.wall());
    }
    if (options.priority) {
        result.arguments.push_back({"x-priority", {*options.priority}});
    }
    if (settings.nodes.size() > 1 && !result.queue.empty()) { // else the user may have no management API
        transfer::watch_acknowledgements(context, result);
    }
    return result;
}

std::string separator(ConsumeOptions const& options)
{
    return options.no_separator ? std::string{} : std::string(1, options.null ? '\0' : '\n');
}

base::ExitCode receive(Context& context, messaging::ConsumeOptions const& options, messaging::Handler& handler,
                       messaging::CommandHandler::Summary const& commands)
{
    auto& console = context.console;
    auto connector = make_connector(context, "consume");
    messaging::Consumer consumer(
        connector, options, [&](std::string const& text) { console.note(text); }, context.stop, context.clock);
    try {
        consumer.run(handler);
    } catch (...) {
        console.note(consume_summary(consumer.summary(), commands));
        throw;
    }
    auto const& summary = consumer.summary();
    console.note(consume_summary(summary, commands));
    if (summary.unsettled > 0) {
        console.warn(fmt::format("up to {} may be delivered again: their acknowledgements were late",
                                 base::counted(summary.unsettled, "message")));
    }
    if (summary.missing > 0) {
        console.error(
            fmt::format("{} {} not redelivered after the connection was lost", base::format_count(summary.missing),
                        summary.missing == 1 ? "message was" : "messages were"),
            "The broker may hold them for a while (consumer_disconnected_timeout). Run the command again later.");
        return base::ExitCode::no;
    }
    if (summary.rejected > 0) {
        return base::ExitCode::partial;
    }
    bool const short_of_count = options.count && summary.received - summary.requeued < *options.count;
    return short_of_count && !console.closed() ? base::ExitCode::no : base::ExitCode::ok;
}

/// The same, with a copy of the messages that the queue drops when they go back.
base::ExitCode receive_safely(Context& context, messaging::ConsumeOptions options, messaging::Handler& handler,
                              messaging::CommandHandler::Summary const& commands)
{
    transfer::LateSafetyCopy copy(context, options);
    try {
        auto const code = receive(context, options, handler, commands);
        return copy.finish().messages > 0 ? base::ExitCode::partial : code;
    } catch (base::Error const& error) {
        if (copy.finish().messages == 0) {
            throw;
        }
        throw base::Error(error.code(), error.what()); // its hint may say that the message stays
    }
}

base::ExitCode run_commands(Context& context, ConsumeOptions const& options)
{
    constexpr std::uint64_t k_each = 3; // descriptors of a running command
    constexpr std::uint64_t k_others = 64;
    auto commands = options.command;
    commands.queue = options.consume.queue;
    commands.retry_delay = context.settings().retry_delay;
    if (commands.timeout == base::milliseconds{0}) {
        commands.timeout.reset(); // as everywhere, 0 is none
    }
    base::require_program(commands.argv.front());
    base::allow_open_files(k_each * commands.parallel + k_others);
    context.stop.set_last_act(base::Child::kill_all);
    messaging::CommandHandler handler(commands, make_command_output(context.console));
    return receive_safely(context, consuming(context, options), handler, handler.summary());
}

/// If the broker refuses the queue, only its name is known. The consumer then says why, or finds that it may read it.
transfer::QueueFacts facts_of(Context& context, std::string const& queue)
{
    session::Amqp amqp(context, {.command = "consume"});
    auto const refusal = amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.declare_queue({.name = queue, .passive = true}, deadline);
    });
    if (refusal && refusal->retry() == amqp::Retry::never) {
        return {.queue = {.name = queue, .type = ""}, .vhost = context.settings().vhost, .version = amqp.version()};
    }
    return transfer::inspect_for_reading(context, amqp, queue);
}

base::ExitCode peek(Context& context, ConsumeOptions const& options)
{
    auto sink = make_delivery_sink(context, {.format = options.format, .separator = separator(options)});
    auto consumed = consuming(context, options);
    auto const facts = facts_of(context, consumed.queue);
    transfer::Browsing const browsing(facts, transfer::mark_path(context.settings(), consumed.queue));
    browsing.configure(consumed);
    auto const objections = browsing.objections();
    topology::refuse(topology::unaccepted(objections, topology::Impact::change, context.accepted()));
    for (auto const& one : objections) {
        if (one.key != transfer::Browsing::k_key) { // the safety copy reports what the limit drops
            context.console.warn(fmt::format("queue \"{}\": {}", consumed.queue, one.text));
        }
    }
    transfer::SafetyCopy copy(context, facts, {.in_flight = consumed.count, .accepted = context.accepted()});
    copy.guard(consumed);
    std::int64_t most_returns = 0;
    sink.unread = {};
    sink.take = [&most_returns, write = sink.take](amqp::Delivery const& delivery) {
        most_returns = std::max(most_returns, transfer::returns_of(delivery.properties.headers));
        write(delivery);
    };
    messaging::SinkHandler handler(std::move(sink), messaging::Outcome::keep);
    auto const record = [&] {
        if (browsing.record(most_returns)) {
            context.console.warn(fmt::format("queue \"{}\": messages may be close to its delivery limit, and each "
                                             "--peek counts as a failed delivery",
                                             consumed.queue));
        }
    };
    try {
        auto const code = receive(context, consumed, handler, {});
        record();
        return copy.finish().messages > 0 ? base::ExitCode::partial : code;
    } catch (...) {
        record();
        throw;
    }
}

base::ExitCode write_out(Context& context, ConsumeOptions const& options)
{
    auto sink = make_delivery_sink(context, {.format = options.format, .separator = separator(options)});
    auto const consumed = consuming(context, options);
    bool const depends_on_reader = consumed.acknowledges(); // whether a message goes back
    if (!depends_on_reader) {
        sink.unread = {};
    }
    sink.counted = consumed.count.has_value();
    messaging::SinkHandler handler(std::move(sink));
    try {
        return receive_safely(context, consumed, handler, {});
    } catch (...) {
        if (depends_on_reader) { // what was not written went back
            context.console.drop_kept_back();
        }
        throw;
    }
}

base::ExitCode watch_exchange(Context& context, ConsumeOptions const& options)
{
    bool const shows_keys = options.format.empty() && context.wants_table() && context.console.answers_to_terminal();
    auto const* const with_keys =
        options.exchanges.empty() ? "{routing_key}: {body}" : "{exchange} {routing_key}: {body}";
    auto sink = make_delivery_sink(
        context, {.format = shows_keys ? with_keys : options.format, .separator = separator(options)});
    sink.unread = {};
    session::Management api(context, std::chrono::minutes(1));
    transfer::Selection selection(options.where.conditions);
    topology::Model const model(topology::get_topology(api, context.settings().vhost));
    std::set<std::string> names(options.exchanges.begin(), options.exchanges.end());
    if (options.exchange) {
        names.insert(*options.exchange);
    }
    std::vector<transfer::TapPlan> plans;
    std::vector<topology::Difference> risks;
    for (auto const& name : names) {
        auto const& plan = plans.emplace_back(transfer::plan_tap(
            model, {name, options.binding_keys, context.accepted().contains(transfer::k_unroutable_key)}));
        if (!plan.warning.empty()) {
            context.console.warn((names.size() > 1 ? fmt::format(R"(exchange "{}": )", name) : "") + plan.warning);
        }
        if (!plan.risk.empty()) {
            risks.push_back({.impact = topology::Impact::loss,
                             .object = {topology::Kind::exchange, name},
                             .key = plan.risk_key,
                             .text = plan.risk});
        }
    }
    agree_to_step(context, {.differences = risks, .objections = risks});
    transfer::ExchangeTap tap(std::move(plans), std::move(selection), context);
    auto consumed = consuming(context, options);
    consumed.temporary = &tap;
    messaging::SinkHandler handler(std::move(sink));
    auto const code = receive(context, consumed, handler, {});
    return code == base::ExitCode::ok && tap.has_gaps() ? base::ExitCode::partial : code;
}

base::ExitCode consume(Context& context, ConsumeOptions const& options)
{
    if (options.exchange || !options.exchanges.empty()) {
        return watch_exchange(context, options);
    }
    if (!options.binding_keys.empty()) {
        throw base::Error(base::ExitCode::usage, "--binding-key needs --exchange",
                          base::advice("See \"{}\".", base::command("rmqha consume --help")));
    }
    if (!options.where.conditions.empty()) {
        throw base::Error(base::ExitCode::usage, "--where needs --exchange: a consumer cannot skip messages of a queue",
                          base::advice("To look at some of them, use `{}`; to take them out, `{}`.",
                                       base::command("rmqha queue inspect --where"),
                                       base::command("rmqha queue move --where")));
    }
    if (options.consume.queue.empty()) {
        throw base::Error(base::ExitCode::usage, "consume: missing argument QUEUE",
                          base::advice("See \"{}\".", base::command("rmqha consume --help")));
    }
    if (options.peek) {
        return peek(context, options);
    }
    return options.command.argv.empty() ? write_out(context, options) : run_commands(context, options);
}

void add_output_options(Command sub, ConsumeOptions& options, Option command)
{
    sub.add_text("--format", options.format, "body|ndjson|TEMPLATE",
                 "output of each message: its body (default), ndjson (a line with all properties), or a template with "
                 "fields such as {body}, {routing_key}, {headers.NAME}")
        .excludes(command);
    auto const null = sub.add_flag("-0,--null", options.null, "end each message with a NUL byte instead of a newline")
                          .excludes(command);
    sub.add_flag("--no-separator", options.no_separator, "write nothing between messages")
        .excludes(null)
        .excludes(command);
}

void add_command_options(Command sub, ConsumeOptions& options, Option command)
{
    sub.add_choice("--on-failure", options.command.on_failure,
                   {{"stop", OnFailure::stop}, {"requeue", OnFailure::requeue}, {"reject", OnFailure::reject}},
                   "when COMMAND fails: stop (the default; the message stays in the queue), requeue (retry after a "
                   "growing pause) or reject (dead-letter or drop the message)")
        .needs(command);
    sub.add_number("--parallel", options.command.parallel, {.low = 1, .high = 1000},
                   "number of COMMANDs to run at once, 1 to 1000 (default 1)")
        .needs(command);
    sub.add_duration("--command-timeout", options.command.timeout,
                     "kill a COMMAND that takes longer, and count it as failed (default: no limit)")
        .needs(command);
    sub.add_flag("--pass-login", options.command.pass_login,
                 "keep RMQHA_PASSWORD, RMQHA_URI and AMQP_URL in the environment of COMMAND")
        .needs(command);
}

void add_receiving_options(Command sub, ConsumeOptions& options, Option command, Option exchange, Option exchanges)
{
    sub.add_number("-c,--count", options.consume.count, {.low = 1},
                   "stop after N messages; exit 1 if --idle-timeout comes first");
    sub.add_duration("--idle-timeout", options.consume.idle_timeout,
                     "stop when no message has arrived for this long (default: wait forever; with --peek 1s)");
    auto const prefetch = sub.add_number(
        "--prefetch", options.prefetch, {.low = 1, .high = 65535},
        "unacknowledged messages the broker may send ahead (default 200; with COMMAND the same as --parallel)");
    auto const peek = sub.add_flag("--peek", options.peek, "show the messages and leave them all in the queue")
                          .excludes(prefetch)
                          .excludes(exchange)
                          .excludes(exchanges)
                          .excludes(command);
    add_accept(sub).unused_if(without({peek, exchange, exchanges}), "it is for --peek and --exchange");
    sub.add_text("--offset", options.offset, "OFFSET",
                 "where to start in a stream: first, last, next (default), an offset, an age such as 1h, or a time; "
                 "after a failover, reading resumes where it stopped")
        .excludes(peek)
        .excludes(exchange)
        .excludes(exchanges);
    sub.add_flag("--auto-ack", options.consume.auto_ack,
                 "do not acknowledge; messages in flight are lost when a connection breaks")
        .excludes(peek)
        .excludes(exchange)
        .excludes(exchanges)
        .excludes(command);
    sub.add_flag("--exclusive", options.consume.exclusive, "be the queue's only consumer, or fail");
    sub.add_number("--consumer-priority", options.priority, {.low = -1'000'000, .high = 1'000'000},
                   "consumer priority; the broker prefers higher ones (default 0)");
}

} // namespace

void add_consume(Command root)
{
    auto const options = std::make_shared<ConsumeOptions>();
    auto const sub = root.add_command(
        "consume", "Consume messages from a queue; each is acknowledged once it is written, or COMMAND has succeeded");
    auto const queue = sub.add_text("queue", options->consume.queue, "QUEUE", "queue or stream to read");
    auto const command = sub.add_text("command", options->command.argv, k_command_line,
                                      "run COMMAND for each message, with the body on its standard input");
    auto const exchange =
        sub.add_text(
               "-e,--exchange", options->exchange, "NAME",
               "in place of QUEUE: show copies of the messages that pass this exchange; on a terminal, with their keys")
            .excludes(queue);
    auto const exchanges =
        sub.add_text("--exchanges", options->exchanges, "A,B", "the same for several exchanges at once")
            .delimiter(',')
            .excludes(queue);
    add_where(sub, options->where);
    sub.add_text("--binding-key", options->binding_keys, "KEY",
                 "with --exchange: only messages that match this key, which may be \"\"; repeat for more");
    add_receiving_options(sub, *options, command, exchange, exchanges);
    add_output_options(sub, *options, command);
    add_command_options(sub, *options, command);
    sub.set_examples(
        {{"rmqha consume jobs", "print messages as they arrive"},
         {"rmqha consume jobs -c 1 --idle-timeout 5s", "read one message, or exit with 1"},
         {"rmqha consume jobs --peek --format ndjson", "show the messages and leave them in the queue"},
         {"rmqha consume --exchange shop --format '{routing_key} {body}'",
          "watch an exchange; takes nothing from its queues"},
         {"rmqha consume --exchanges shop,billing --where header.tenant=acme", "watch two, for one tenant"},
         {"rmqha consume events --offset 1h --format ndjson", "read a stream from an hour ago"},
         {"rmqha consume jobs --idle-timeout 2s > drained.txt", "drain a queue into a file"},
         {"rmqha consume jobs --parallel 4 --on-failure requeue -- ./work",
          "run a worker for each message, four at a time"}});
    sub.option("--auto-ack")
        .unused_if(with({sub.option("--count")}),
                   "--count needs acknowledgements, so that no further message is taken");
    sub.option("--prefetch")
        .unused_if(both(with({sub.option("--auto-ack")}), without({sub.option("--count")})),
                   "the broker ignores it without acknowledgements; omit --auto-ack")
        .safeguard();
    sub.unused_if({"--exclusive", "--consumer-priority"}, without({queue}),
                  "an exchange is watched through a queue of its own");
    sub.set_action({needs::k_load, Effect::changes_at_once, Scope::vhost}, consume, options);
}

} // namespace rmqha::cmd
