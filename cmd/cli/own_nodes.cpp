#include "cmd/cli/own_nodes.hpp"

#include "cmd/cli/change.hpp"
#include "cmd/cli/node_naming.hpp"
#include "cmd/cli/orchestrator.hpp"
#include "cmd/cli/runner.hpp"

#include "base/advice.hpp"
#include "config/configuration.hpp"
#include "orchestrator/obstacles.hpp"
#include "runner/make.hpp"
#include "tunnel/via.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using namespace std::chrono_literals;
using maintenance::IdentityVerdict;

constexpr auto k_identity_snapshot_time = 10s;
constexpr auto k_identity_hosts_time = 3min; // on a busy host, a tool takes long to start
constexpr auto k_statistics_refresh = 6s;

/// How the user reaches the nodes, for messages.
struct HostWay {
    std::string noun; ///< "pod"
    base::Advice hint;
    bool follows_current_context = false; ///< of docker or kubectl, which anything may have changed
};

HostWay way_to_hosts(Context& context)
{
    auto& configuration = context.configuration();
    auto const kind = configuration.text("runner.kind");
    if (kind != "docker" && kind != "kubectl") {
        return {.noun = "host", .hint = "Check how rmqha reaches the nodes' hosts: rmqha(1), NODE HOSTS."};
    }
    bool const pods = kind == "kubectl";
    bool const pinned = !configuration.text("runner.context").empty();
    return {.noun = pods ? "pod" : "container",
            .hint = pinned ? fmt::format("Check --runner-context and {}.",
                                         pods ? "--runner-namespace" : "--runner-container")
                           : fmt::format("{} may be set to another cluster. Name the right context with "
                                         "--runner-context, or with runner.context in rmqha's context.",
                                         kind),
            .follows_current_context = !pinned};
}

runner::Consent consent_of(Context& context)
{
    return [&context](std::string const& node, std::string const& lack) {
        auto const question = fmt::format("run RabbitMQ's tools beside {}, which may get it killed ({})", node, lack);
        try {
            bool const agrees = agree_to_step(context, {.question = question});
            if (agrees && context.assumes_yes()) {
                context.console.warn("about to " + question);
            }
            return agrees;
        } catch (base::Error const& error) { // nobody can be asked
            context.console.warn(error.what());
            return false;
        }
    };
}

/// Whether the runner works in the very pods that the nodes' addresses are forwarded to.
bool has_forwarded_pods(Context& context, runner::Runner const& runner)
{
    if (!runs_in_pods(context) || !runner::forwards_to_pods(context.configuration())) {
        return false;
    }
    return std::ranges::all_of(context.settings().nodes, [&](config::Node const& node) {
        return !node.name.empty() && runner.pod(node.name) == tunnel::pod_of(node.host);
    });
}

} // namespace

void require_own_nodes(Context& context, runner::Runner& runner, maintenance::Proof proof)
{
    if (runs_local_cluster(context)) { // its addresses and its processes are in the same manifest
        return;
    }
    runner.set_consent(consent_of(context));
    if (has_forwarded_pods(context, runner)) {
        return;
    }
    if (runs_in_pods(context)) {
        proof = proof == maintenance::Proof::some ? maintenance::Proof::one : proof;
    } else if (auto const renamed = obstacles_in(orchestrator_facts(context, orchestrator::Depth::containers));
               !renamed.empty()) {
        throw base::Error(base::ExitCode::no, fmt::format("{}: {}", renamed.front().node, renamed.front().reason),
                          "Nothing was changed. Remedy: " + renamed.front().remedy);
    }
    health::Snapshot snapshot;
    auto const ask = [&] {
        context.console.progress("checking that the hosts run this cluster's nodes");
        auto seen = seen_nodes(context, k_identity_snapshot_time);
        snapshot = std::move(seen.snapshot);
        auto const answers = maintenance::ask_hosts(
            runner,
            {.snapshot = snapshot, .names = seen.names, .deadline = context.clock.now() + k_identity_hosts_time},
            context.clock, context.stop);
        return judge_identity(snapshot, answers, proof);
    };
    auto verdict = ask();
    if (verdict.kind == IdentityVerdict::Kind::foreign) { // what is reported of a node that has just restarted is old
        context.clock.sleep_until(context.clock.now() + k_statistics_refresh, context.stop);
        verdict = ask();
    }
    context.console.clear_progress();
    auto const way = way_to_hosts(context);
    auto const refuse = [&](std::string const& text) {
        throw base::Error(base::ExitCode::no, text, "Nothing was changed. " + way.hint);
    };
    if (verdict.kind == IdentityVerdict::Kind::foreign) {
        refuse(fmt::format("{}: its {} runs a node of another cluster: {}", verdict.node, way.noun, verdict.reason));
    }
    if (verdict.kind == IdentityVerdict::Kind::silent) {
        refuse(
            fmt::format("{}: cannot confirm that its {} runs this node: {}", verdict.node, way.noun, verdict.reason));
    }
    if (verdict.kind == IdentityVerdict::Kind::unconfirmed) {
        auto const text = fmt::format("cannot confirm that the {}s belong to this cluster: RabbitMQ runs there, but no "
                                      "node reports its uptime or cluster ID at the configured addresses",
                                      way.noun);
        if (way.follows_current_context) {
            refuse(text);
        }
        // New nodes answer, but do not know the user yet.
        if (std::ranges::none_of(snapshot.nodes, &health::Node::answers)) {
            context.console.warn(text);
        }
    }
}

} // namespace rmqha::cmd
