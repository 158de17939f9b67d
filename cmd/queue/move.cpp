#include "cmd/cli/differences.hpp"
#include "cmd/cli/message_options.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/move_page.hpp"
#include "cmd/queue/reading.hpp"

#include "session/identity.hpp"
#include "session/lock.hpp"
#include "session/other_session.hpp"
#include "transfer/match_counter.hpp"

#include <fmt/format.h>

#include <memory>

namespace rmqha::cmd {

namespace {

struct MoveOptions {
    transfer::MoveOrder order;
    session::Elsewhere target;
    bool to_origin = false;
    bool replaces_keys = false;
    std::optional<base::milliseconds> idle_timeout;
    Where where;
};

/// Where that cannot be found out, a pass that is bounded does no harm beyond one copy of each message.
void check_distinct(Context& here, session::Session& there, transfer::MoveOrder const& order)
{
    constexpr auto k_key = "same-queue";
    auto const same =
        session::same_vhost(here, there, order.preview ? session::Probe::forbidden : session::Probe::allowed);
    if (same == true) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("queue {}: source and target are the same queue", order.verb()),
                          "Name another queue, or another vhost with --to-vhost.");
    }
    if (same || order.accepted.contains(k_key)) {
        return;
    }
    std::string const doubt = "it is not known whether both contexts name the same cluster";
    if (order.follow || order.until_idle) {
        topology::refuse({{.impact = topology::Impact::unknown,
                           .object = {topology::Kind::queue, order.from},
                           .key = k_key,
                           .text = doubt}});
    }
    here.console.warn(doubt);
}

ExitStatus run(Context& context, MoveOptions const& options)
{
    auto order = options.order;
    order.selection = transfer::Selection(options.where.conditions);
    bool const elsewhere = !options.target.vhost.empty() || !options.target.context.empty();
    if (order.to.empty() && !options.to_origin && !order.retry) {
        if (!elsewhere) {
            throw base::Error(base::ExitCode::usage, fmt::format("queue {}: no target queue given", order.verb()),
                              order.copy
                                  ? "Name it after the source queue."
                                  : "Name it after the source queue, or send dead letters back with --to-origin.");
        }
        order.to = order.from;
    }
    order.idle_timeout = options.idle_timeout.value_or(order.idle_timeout);
    order.until_idle = options.idle_timeout.has_value();
    order.full_timeout = std::chrono::minutes(1);
    order.keys = options.replaces_keys ? transfer::Keys::replaced : transfer::Keys::as_needed;
    order.keeps_intact = !order.copy;
    order.stands_alone = true;
    order.preview = context.dry_run();
    order.accepted = context.accepted();
    session::OtherSession there(context, options.target, context.stop);
    if (order.to == order.from) {
        check_distinct(context, there, order);
    }
    transfer::Move move(context, there, order);
    auto& console = context.console;
    auto const obstacles = move.obstacles();
    transfer::MatchCounter counter(context, {.command = fmt::format("queue {}", order.verb()),
                                             .selection = order.selection,
                                             .accepted = order.accepted,
                                             .origin_header = order.origin_header});
    auto const preview = [&] {
        auto const matches =
            context.dry_run() && !order.selection.empty() ? std::optional(counter.preview(order.from)) : std::nullopt;
        console.answer(preview_text(move, matches, {.format = context.format(), .layout = console.layout()}));
        return base::ExitCode::ok;
    };
    if (!context.dry_run() && obstacles.size() > (context.wants_table() ? 1U : 0U)) { // else the error says it all
        preview();
    }
    auto const apply = [&] {
        if (!order.copy && !options.where.is_literal) {
            counter.require_negated_fields({order.from});
        }
        warn_of_differences(console, move.report());
        try {
            move.run(progress_line(console, order.window));
        } catch (session::LockTaken const&) {
            throw;
        } catch (...) {
            console.answer(report_text(move.report(), context.format()));
            throw;
        }
        console.answer(report_text(move.report(), context.format()));
        return explain_rest(console, move.report());
    };
    return run_change(context, {.plan = [&] { return ChangePlan{.objections = obstacles}; },
                                .preview = preview,
                                .apply = apply,
                                .has_own_keys = true});
}

/// Returns --count.
Option add_pace(Command sub, transfer::MoveOrder& order)
{
    auto const count = sub.add_number("-c,--count", order.count, {.low = 1}, "stop after N messages");
    sub.add_number("--rate", order.rate, {.low = 1, .high = 100'000'000},
                   "messages per second (default: as fast as possible)");
    sub.add_number("--window", order.window, {.low = 1, .high = 65'535},
                   "messages in flight, and the most that can arrive twice after a failure (default 1000)");
    return count;
}

void add_retry(Command queue)
{
    auto const options = std::make_shared<MoveOptions>();
    options->order.retry = true;
    auto const retry = queue.add_command("retry", "Send dead letters back to the queues where they died");
    retry.add_text("queue", options->order.from, "QUEUE", "queue that holds the dead letters").required();
    add_where(retry, options->where);
    retry.add_text("--origin-header", options->order.origin_header, "NAME",
                   "header in which your application names the queue where a message has failed");
    add_replace_key(retry, options->replaces_keys);
    add_pace(retry, options->order);
    add_accept(retry);
    retry.set_examples({{"rmqha queue retry dead", "send all dead letters back"},
                        {"rmqha queue retry dead --where origin=orders -c 1", "try one that died in orders"},
                        {"rmqha queue retry dead --where 'age<2h' --rate 50", "those of the last two hours, slowly"}});
    retry.set_action({needs::k_transfer, Effect::changes, Scope::vhost}, run, options);
}

void add_options(Command sub, MoveOptions& options)
{
    auto& order = options.order;
    sub.add_text("from", order.from, "FROM", "queue to take the messages from").required();
    auto const to = sub.add_text("to", order.to, "TO",
                                 "queue to send them to, which must exist; with --to-vhost or --to-context the same "
                                 "name by default");
    auto const vhost =
        sub.add_text("--to-vhost", options.target.vhost, "VHOST", "vhost of the target queue").changes_vhost();
    auto const context =
        sub.add_text("--to-context", options.target.context, "CONTEXT", "context of the target queue's cluster")
            .changes_context();
    auto const verify = sub.add_flag(
        "--verify", order.verify, "read the target queue afterwards, and check that it holds every message unchanged");
    auto const replace_key = add_replace_key(sub, options.replaces_keys);
    if (!order.copy) {
        sub.add_flag("--to-origin", options.to_origin,
                     "republish dead letters with their original exchange and routing key")
            .excludes(to)
            .excludes(replace_key)
            .excludes(verify)
            .excludes(vhost)
            .excludes(context);
    }
    auto const where = add_where(sub, options.where);
    auto const count = add_pace(sub, order);
    auto const idle = sub.add_duration("--idle-timeout", options.idle_timeout,
                                       "go on until the queue has been empty for this long (default: take the "
                                       "messages that are there at the start)");
    add_accept(sub);
    if (!order.copy) {
        sub.add_flag("--follow", order.follow, "do not stop when the queue is empty")
            .excludes(idle)
            .excludes(count)
            .excludes(where)
            .excludes(verify);
    }
}

} // namespace

void add_queue_move(Command queue)
{
    auto const moving = std::make_shared<MoveOptions>();
    auto const move = queue.add_command("move", "Move messages to another queue, vhost or cluster without losing any");
    add_options(move, *moving);
    move.set_examples(
        {{"rmqha queue move orders orders-new", "move all messages that are in orders"},
         {"rmqha queue move dead --to-origin", "send dead letters back to where they came from"},
         {"rmqha queue move orders --to-context new --rate 500", "to the queue of the same name in another cluster"},
         {"rmqha queue move orders parked -c 100", "move only the first 100 messages"}});
    move.option("--idle-timeout")
        .unused_if(both(with({move.option("--to-origin")}), without({move.option("--count")})),
                   "--to-origin takes only the messages that are there at the start; for more, run it again");
    move.set_action({needs::k_transfer, Effect::changes, Scope::vhost}, run, moving);

    auto const copying = std::make_shared<MoveOptions>();
    copying->order.copy = true;
    auto const copy = queue.add_command("copy", "Copy messages to another queue, vhost or cluster");
    add_options(copy, *copying);
    copy.set_examples({{"rmqha queue copy orders orders-test -c 1000", "copy the first 1000 messages"},
                       {"rmqha queue copy events jobs", "copy a stream into a queue"}});
    copy.set_action({needs::k_transfer, Effect::changes, Scope::vhost}, run, copying);

    add_retry(queue);
}

} // namespace rmqha::cmd
