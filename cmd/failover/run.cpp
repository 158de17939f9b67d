#include "cmd/cli/alerts.hpp"
#include "cmd/cli/change.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/failover/commands.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"
#include "failover/service.hpp"

#include <fmt/format.h>

#include <memory>

namespace rmqha::cmd {

using namespace std::chrono_literals;

namespace {

void add_act_options(Command command, failover::ActOptions& options)
{
    auto const acts = command.under("Actions");
    acts.add_text("--haproxy", options.haproxy, "SOCKET",
                  "runtime socket of the HAProxy in front of the cluster, a path or host:port; repeat for more");
    acts.add_text("--haproxy-backend", options.backends, "NAME",
                  "change only servers of this backend; repeat for more");
    acts.add_flag("--haproxy-weights", options.haproxy_weights,
                  "set server weights from the health scores of the nodes");
    acts.add_text(
        "--on-down", options.on_down, "COMMAND",
        "run this shell command when a node has failed, with the event as JSON on standard input; repeat for more");
    acts.add_text("--on-up", options.on_up, "COMMAND",
                  "run this shell command when a node is back in service; repeat for more");
    acts.add_duration("--hook-timeout", options.hook_time, "time limit for these commands together (default 10s)");
    acts.add_flag("--no-quarantine", options.no_quarantine,
                  "let other rmqha commands of this user keep using failed nodes");
}

base::ExitCode run(Context& context, failover::ServiceOptions const& given)
{
    check_receivers(given.alerts, context.console);
    check_interval(given.interval, 100ms);
    auto options = given;
    options.acts.json = !context.wants_table();
    options.acts.dry_run = context.dry_run();
    if (options.once) {
        return failover::look_once(context, options) ? base::ExitCode::ok : base::ExitCode::no;
    }
    context.console.note(fmt::format("watching {} nodes every {}; down after {} failed checks, up after {} good ones",
                                     context.settings().nodes.size(), base::format_duration(options.interval),
                                     options.controller.watch.down_after, options.controller.watch.up_after));
    try {
        failover::run_service(context, options);
    } catch (base::Interrupted const&) {
        context.console.note("stopped"); // a service that was told to end has not failed
        return base::ExitCode::ok;
    }
}

} // namespace

void add_failover_run(Command failover)
{
    auto const options = std::make_shared<failover::ServiceOptions>();
    auto const sub =
        failover.add_command("run", "Watch the nodes, take failed ones out of traffic, and bring them back");
    sub.add_duration("--interval", options->interval, "time between checks (default 5s)");
    auto& watch = options->controller.watch;
    sub.add_number("--down-after", watch.down_after, {.low = 1, .high = 100},
                   "failed checks in a row before a node counts as down (default 3)");
    sub.add_number("--up-after", watch.up_after, {.low = 1, .high = 100},
                   "good checks in a row before a node counts as up (default 2)");
    sub.add_flag("--no-wait-for-replicas", options->no_wait_for_replicas,
                 "return a node to service before its replicas have caught up");
    sub.add_duration("--catch-up", options->controller.catch_up, "longest wait for replicas to catch up (default 10m)");
    sub.add_flag("--no-rebalance", options->no_rebalance, "do not rebalance queue leaders when a node is back");
    sub.add_flag("--alone", options->alone,
                 "act without electing an active controller; use it only if no other controller runs");
    sub.add_flag("--once", options->once, "check once, act, and remember the state for the next run; for cron");
    add_act_options(sub, options->acts);
    add_alert_options(sub, options->alerts);
    sub.set_examples(
        {{"rmqha failover run --dry-run", "show what it would do, until stopped"},
         {"rmqha failover run --haproxy /run/haproxy/admin.sock", "move traffic away from failed nodes"},
         {"rmqha failover run --interval 1s --down-after 2 --on-down ./page-me", "run a command for each failure"}});
    sub.unused_if({"--haproxy-backend", "--haproxy-weights"}, without({sub.option("--haproxy")}), "add --haproxy");
    sub.option("--hook-timeout")
        .unused_if(without({sub.option("--on-down"), sub.option("--on-up")}),
                   "it limits --on-down and --on-up; for --exec, use --exec-timeout");
    sub.option("--catch-up")
        .unused_if(both(with({sub.option("--no-wait-for-replicas")}), with({sub.option("--no-rebalance")})),
                   "nothing is left to wait for");
    sub.set_action({needs::k_service | Need::json, Effect::changes, Scope::nodes}, without_question(run), options);
}

} // namespace rmqha::cmd
