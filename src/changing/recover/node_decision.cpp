#include "base/advice.hpp"
#include "erlang/eval.hpp"
#include "orchestrator/remedies.hpp"
#include "recover/decision.hpp"
#include "recover/host_faults.hpp"
#include "recover/pod_decision.hpp"
#include "recover/replacement.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using logs::Kind;
using runner::Act;
using Words = std::vector<std::string>;

bool is_on_host(Node const& node)
{
    return node.places.platform == runner::Platform::host;
}

/// What only a person can do about it.
base::Advice remedy_of(Facts const& facts, Node const& node, Tried const& tried)
{
    switch (node.life.trouble ? node.life.trouble->kind : Kind::boot_failed) {
    case Kind::disk_full:
        return fmt::format("Free space on the disk that holds {}, and try again.", node.places.data);
    case Kind::port_taken:
        return "Find the process that listens there (ss -ltnp), stop it, and try again.";
    case Kind::name_taken:
        return "Find the node with that name (epmd -names), stop it, and try again.";
    case Kind::name_unknown:
        if (node.places.platform == runner::Platform::kubernetes) {
            return "Check the cluster's DNS, and that the headless Service has publishNotReadyAddresses: true.";
        }
        return "Make its host name resolve on that host (/etc/hosts, DNS), and try again.";
    case Kind::cookie_exposed:
        return fmt::format("Run chmod 400 {} there, and try again.", node.life.trouble->subject);
    case Kind::setting_refused:
        if (auto const home =
                facts.orchestrator.member(node.name) != nullptr ? home_of_settings(facts.orchestrator) : "";
            !home.empty()) {
            return fmt::format("Correct or remove that in {}. Then delete the pod, which skips its back-off, and try "
                               "again:\n  {} delete pod {}",
                               home, facts.orchestrator.set->kubectl, facts.orchestrator.members.at(node.name).pod);
        }
        return "Correct or remove that in its rabbitmq.conf or conf.d, and try again.";
    case Kind::files_short:
    case Kind::files_out:
        return is_on_host(node) ? "Raise its limit of open files (LimitNOFILE in its systemd unit), and try again."
                                : "Raise its container's limit of open files, and try again.";
    default:
        break;
    }
    auto const& life = node.life;
    if (life.is_half_upgraded()) {
        return fmt::format("It has never served with RabbitMQ {}. Correct that error, or install RabbitMQ {} again, "
                           "and try again.\nIts log: {}",
                           life.version, life.served_version, node.places.log);
    }
    auto const remedy = fmt::format("Check its log: {}", node.places.log);
    return facts.serving(node.name).empty() || tried.emptied.contains(node.name)
               ? remedy
               : base::advice("{}\nIf its data is beyond repair, bring it back empty: {}", remedy,
                              base::command("rmqha failover recover {} --replace", node.name));
}

std::string trouble_text(logs::Event const& trouble)
{
    return logs::text_of(trouble.kind, trouble.subject, trouble.detail);
}

/// What kept its last start from serving, by what that has printed outside the log.
std::optional<logs::Event> trouble_in_output(Node const& node)
{
    return life_of(node.output).trouble;
}

/// Whether its output tells of a later failure than its log does. A bad setting ends a boot before the log is opened.
bool has_failed_before_log(Node const& node)
{
    constexpr auto k_same_boot = std::chrono::seconds(30);
    auto const said = life_of(node.output);
    auto const& logged = node.life.trouble;
    if (said.state != Life::State::failed || !said.trouble || said.trouble->time < node.life.booted) {
        return false;
    }
    return !logged || said.trouble->time > logged->time + k_same_boot ||
           (said.trouble->kind == Kind::setting_refused && said.trouble->time >= logged->time);
}

/// It runs as a cluster of its own: it was reset, or replaced where nodes do not find each other by themselves.
Decision join(Facts const& facts, Node const& node, Node const& peer, Tried const& tried)
{
    if (auto const other = classify(facts, peer).data;
        (other == Data::standalone && !classify(facts, node).is_separate()) || began_after(peer, node)) {
        return Stuck{peer.name, "runs as a separate cluster",
                     "Recover that node: " + base::command("rmqha failover recover {}", peer.name)};
    }
    if (!node.places.next_data.empty()) {
        return Stuck{
            node.name,
            fmt::format("runs as a separate cluster in {}, but its data should be in {}", node.places.data,
                        node.places.next_data),
            base::advice("If clients have used it, save their messages with {}. Then restart it, and try again:",
                         base::command("rmqha queue dump")),
            {{node.name, Act::stop}, {node.name, Act::start}}};
    }
    if (node.members.size() > 1) {
        return Stuck{node.name,
                     fmt::format("member of another cluster with {} nodes", node.members.size()),
                     "If it should leave that cluster and lose its data, reset it and try again:",
                     {{node.name, Words{"rabbitmqctl", "stop_app"}},
                      {node.name, Words{"rabbitmqctl", "reset"}},
                      {node.name, Words{"rabbitmqctl", "start_app"}}}};
    }
    return step_to_join(facts, node, peer, tried);
}

/// It serves: whether it does so as part of the cluster.
Decision among_peers(Facts const& facts, Node const& node, Tried const& tried)
{
    for (auto const* const peer : peers_of(facts, node)) {
        if (!contains(peer->members, node.name) || !contains(node.members, peer->name)) {
            return join(facts, node, *peer, tried);
        }
        if (!see_each_other(node, *peer) && !is_partitioned(facts)) {
            return Wait{node.name, fmt::format("{} and {} do not see each other yet", node.name, peer->name),
                        Progress("apart from " + peer->name)};
        }
    }
    return Done{};
}

/// Why a node that does not serve must begin anew before its next boot; empty: it need not.
std::string why_replace(Facts const& facts, Node const& node, Tried const& tried)
{
    auto const state = classify(facts, node);
    bool const is_down = state.process == Process::stopped || state.process == Process::app_stopped;
    bool const other_cookie = cookie_step(facts, node).has_value();
    if (node.serves || node.crash_loop || tried.outdated(node) || state.data == Data::unknown) {
        return {};
    }
    switch (state.membership) {
    case Membership::counted: // see add_forget()
        if (node.places.platform == runner::Platform::kubernetes || (!is_down && !other_cookie)) {
            return {};
        }
        if (state.is_empty()) {
            return tried.emptied.contains(node.name) ? "" : "has no data in " + node.places.data;
        }
        return state.is_separate() && (other_cookie || peers_of(facts, node).front()->uses_khepri())
                   ? "has the data of a separate cluster"
                   : "";
    case Membership::removed: { // it would wait in vain for the others, for ten minutes with Khepri
        bool const is_new = state.data == Data::none || tried.contains("replace", node.name);
        constexpr auto k_time_to_provision = std::chrono::minutes(10); // a claim is made long before its pod boots
        bool const has_new_claim = node.places.platform == runner::Platform::kubernetes && node.data_age &&
                                   *node.data_age <= k_time_to_provision;
        bool const boots_empty =
            state.process == Process::starting && (state.is_empty() || node.data_age <= k_same_age);
        bool const may_join = !node.life.awaits && (has_new_claim || boots_empty);
        return !is_new && !may_join ? "removed from its cluster" : "";
    }
    case Membership::disputed:
    case Membership::unknown:
        break;
    }
    return {};
}

/// Its process has ended, though it was started.
Decision after_failure(Facts const& facts, Node const& node, Tried const& tried)
{
    if (node.life.has_schema_conflict) {
        return step_to_replace(facts, node, tried, "its Mnesia schema is not the cluster's (merge_schema_failed)");
    }
    if (!node.life.trouble) {
        return Stuck{node.name, "exited during startup", remedy_of(facts, node, tried)};
    }
    auto const kind = node.life.trouble->kind;
    // With Khepri one that was removed waits for a leader who does not know it.
    auto const membership = classify(facts, node).membership;
    bool const removed =
        kind == Kind::peers_timeout && (membership == Membership::removed || membership == Membership::disputed);
    if (kind == Kind::database_corrupt || kind == Kind::cluster_disagrees || removed) {
        return step_to_replace(facts, node, tried, trouble_text(*node.life.trouble));
    }
    return Stuck{node.name, trouble_text(*node.life.trouble), remedy_of(facts, node, tried)};
}

/// How often the boot of a sound pod can fail. An empty one fails if its old cluster's leader reaches it in the middle
/// of its first boot. The name of a new one may not resolve yet, and DNS caches keep that answer for 30 seconds.
/// Pods that join at the same time crash on a feature flag that the other is enabling, and are restarted together.
unsigned passing_failures(logs::Event const& trouble)
{
    if (trouble.kind == Kind::boot_failed) {
        return trouble.detail.find("list_feature_flags_enabled_somewhere") != std::string::npos ? 4 : 1;
    }
    return trouble.kind == Kind::name_unknown ? 3 : 0;
}

Step start_step(Facts const& facts, Node const& node)
{
    bool const is_empty = classify(facts, node).is_empty();
    std::string reason = is_empty ? "not running, and has no data in " + node.places.data : "not running";
    if (node.is_backing_off() && !node.supervision->result.empty()) {
        auto const trouble = trouble_in_output(node);
        reason += fmt::format("; its last run ended with {}{}", node.supervision->result,
                              trouble ? ": " + trouble_text(*trouble) : "");
    }
    return {.code = "start",
            .node = node.name,
            .reason = reason,
            .loss = {},
            .commands = {{node.name, Act::start}},
            .starts_empty = is_empty};
}

/// Its last start has failed, and its log does not say why.
Stuck stuck_before_log(Facts const& facts, Node node, Tried const& tried)
{
    if (node.supervision && !node.supervision->refusal.empty()) { // any output is that of an earlier start
        return {node.name, "systemd does not start it: " + node.supervision->refusal,
                "Correct that, and try again. To see more: " + node.places.status_command};
    }
    node.life.trouble = trouble_in_output(node);
    auto const& trouble = node.life.trouble;
    if (!trouble && !node.no_log.empty() && node.last_words.empty()) {
        return {node.name, "exited during startup: " + node.no_log,
                "Let rmqha read the log with --runner-sudo or --runner-log-folder, and try again."};
    }
    std::vector<base::Advice> remedy;
    if (trouble && trouble->kind != Kind::boot_failed) {
        remedy.push_back(remedy_of(facts, node, tried));
    }
    if (node.supervision) {
        remedy.push_back(to_text(*node.supervision));
    }
    remedy.push_back(!node.last_words.empty() ? "Its last output:\n" + node.last_words
                     : is_on_host(node)       ? "Check its service: " + node.places.status_command
                                              : "Check its container: " + node.places.status_command);
    return {node.name, trouble ? trouble_text(*trouble) : std::string("exited before it wrote to its log"),
            base::joined(remedy, "\n")};
}

/// It is restarted again and again, so its last start has failed, or the one before.
Decision in_crash_loop(Facts const& facts, Node node, Tried const& tried)
{
    auto const supervision = node.supervision.value_or(runner::Supervision{});
    auto const* const what = is_on_host(node) ? "service" : "container";
    if (supervision.out_of_memory) {
        return Stuck{
            node.name, fmt::format("its {} is killed again and again for lack of memory", what),
            fmt::format("Raise the {}'s memory limit, and try again. To see it: {}", what, node.places.status_command)};
    }
    if (is_on_host(node) && (tried.outdated(node) || has_failed_before_log(node))) {
        return stuck_before_log(facts, node, tried);
    }
    auto& life = node.life;
    bool const boots_again = life.state != Life::State::failed && node.process != runner::ProcessState::stopped;
    if (life.earlier_trouble && (!life.trouble || boots_again)) {
        life.trouble = life.earlier_trouble;
    }
    if (life.trouble && life.trouble->kind == Kind::peers_timeout) {
        if (is_on_host(node) && !tried.started.contains(node.name)) { // they may have come only just now
            return start_step(facts, node);
        }
        if (!is_on_host(node) && facts.serving(node.name).empty()) {
            return Wait{node.name, node.name + " is waiting for the other nodes", progress_of_boots(facts)};
        }
    }
    if (node.places.platform == runner::Platform::kubernetes && life.trouble && node.supervision &&
        std::max(1U, supervision.restarts + (supervision.backing_off ? 1U : 0U)) <= passing_failures(*life.trouble)) {
        return Wait{node.name,
                    fmt::format("{} has failed to boot, and Kubernetes starts it again: {}", node.name,
                                trouble_text(*life.trouble)),
                    Progress(fmt::format("restart {}", supervision.restarts))};
    }
    if (!life.trouble) {
        return Stuck{node.name, fmt::format("its {} exits again and again", what),
                     fmt::format("Check its log: {}\nand its state: {}", node.places.log, node.places.status_command)};
    }
    return after_failure(facts, node, tried);
}

/// RabbitMQ 3.13 starts a Khepri store even while it uses Mnesia, and cannot use one that a later release has opened.
Decision reset_unused_khepri(Node const& node, Tried const& tried)
{
    std::string const reason = "its boot waits for a Khepri store that it does not use, as after a downgrade";
    if (tried.contains("reset-khepri", node.name)) {
        return no_help(node, reason);
    }
    return Step{.code = "reset-khepri",
                .node = node.name,
                .reason = reason,
                .loss = {},
                .commands = {{node.name, erlang::eval_command(erlang::k_delete_unused_khepri)},
                             {node.name, Act::stop},
                             {node.name, Act::start}}};
}

/// Its process runs, and it does not serve.
Decision step_for_starting(Facts const& facts, Node const& node, Tried const& tried)
{
    if (!tried.outdated(node) && node.life.awaits_projections && node.outlived_by) {
        return reset_unused_khepri(node, tried);
    }
    if (!tried.outdated(node) && node.life.refused && node.cookie.empty()) {
        return Stuck{
            node.name, "different Erlang cookie from the rest of its cluster",
            fmt::format("Copy the others' cookie to {}, restart the node, and try again.", node.places.cookie)};
    }
    if (!tried.started.contains(node.name) && node.life.trouble && node.life.trouble->kind == Kind::files_short) {
        return Stuck{node.name, "its boot has not ended: " + trouble_text(*node.life.trouble),
                     remedy_of(facts, node, tried)};
    }
    return wait_for_silent(node, tried).value_or(Wait{node.name, node.name + " is starting", progress_of_boots(facts)});
}

Decision step_for_stopped(Facts const& facts, Node const& node, Tried const& tried)
{
    bool const news = !tried.outdated(node);
    if (!tried.started.contains(node.name) || (news && node.life.state == Life::State::stopped)) {
        return start_step(facts, node);
    }
    if (node.is_backing_off()) {
        return Wait{node.name, fmt::format("{} is about to start {}", node.supervision->supervisor, node.name),
                    Progress("backing off")};
    }
    return news && !has_failed_before_log(node) ? after_failure(facts, node, tried)
                                                : Decision{stuck_before_log(facts, node, tried)};
}

} // namespace

bool is_damaged(Node const& node, Tried const& tried)
{
    auto const& trouble = node.crash_loop && !node.life.trouble ? node.life.earlier_trouble : node.life.trouble;
    return (node.process == runner::ProcessState::stopped || node.crash_loop) && tried.started.contains(node.name) &&
           !tried.outdated(node) && trouble && trouble->kind == Kind::database_corrupt;
}

Stuck no_help(Node const& node, std::string const& reason)
{
    return {node.name, reason,
            fmt::format("This was tried and did not help. Check the log: {}{}", node.places.log,
                        is_on_host(node) ? fmt::format(" on the host of {}.", node.name) : "")};
}

Decision step_for_node(Facts const& facts, std::string const& name, Tried const& tried)
{
    auto const& node = facts.node(name);
    auto const state = classify(facts, node);
    if (state.host == Host::unreachable) {
        return Stuck{name, node.unreached, "Bring its host back, or let rmqha log in there, and try again."};
    }
    if (auto const wait = wait_for_pod(facts, node)) {
        return *wait;
    }
    if (state.process == Process::paused) {
        return Step{.code = "resume",
                    .node = name,
                    .reason = "its process is paused",
                    .loss = {},
                    .commands = {{name, Act::resume}}};
    }
    if (auto const stuck = stuck_at_host_fault(node)) {
        return *stuck;
    }
    if (!node.is_active() && node.supervision && !node.supervision->unmask.empty()) {
        return Stuck{name,
                     "its unit is masked",
                     "If it should run, unmask it, and try again:",
                     {{name, node.supervision->unmask}}};
    }
    if (is_on_host(node) && state.data == Data::unknown && state.membership == Membership::counted &&
        !tried.started.contains(name)) {
        return Stuck{name,
                     "not running, and may have lost its data: " + node.no_database,
                     "An empty node can damage its peers' queues. Check the path in its unit and rabbitmq-env.conf, "
                     "and that rmqha may read it (--runner-sudo).\nIf you know that it will find its data, start it "
                     "yourself, and try again:",
                     {{name, Act::start}}};
    }
    if (auto const why = why_replace(facts, node, tried); !why.empty()) {
        return step_to_replace(facts, node, tried, why);
    }
    if (auto const step = cookie_step(facts, node)) {
        if (node.places.platform == runner::Platform::kubernetes) {
            return Stuck{name,
                         step->reason,
                         "A pod gets its cookie from a Secret. Give it the same one as the others, and restart it:",
                         {{name, Act::stop}}};
        }
        if (!node.serves || !state.is_separate()) { // else it gets the cookie when it joins
            return tried.contains(step->code, name) ? Decision{no_help(node, step->reason)} : *step;
        }
    }
    switch (state.process) {
    case Process::serving:
        return among_peers(facts, node, tried);
    case Process::crash_loop:
        return in_crash_loop(facts, node, tried);
    case Process::stopped:
        return step_for_stopped(facts, node, tried);
    case Process::app_stopped:
        if (!tried.outdated(node)) {
            return Step{.code = "restart",
                        .node = name,
                        .reason = "RabbitMQ is stopped, but its Erlang node is running",
                        .loss = {},
                        .commands = {{name, Act::stop}, {name, Act::start}}};
        }
        [[fallthrough]];
    default:
        return step_for_starting(facts, node, tried);
    }
}

} // namespace rmqha::recover
