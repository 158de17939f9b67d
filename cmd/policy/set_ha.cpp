#include "cmd/cli/options.hpp"
#include "cmd/policy/commands.hpp"
#include "cmd/policy/losses.hpp"

#include "config/configuration.hpp"
#include "policy/mirroring.hpp"
#include "policy/pattern.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;

/// A node that hangs keeps /api/nodes waiting for a minute; the check of names can be done without.
constexpr base::milliseconds k_names_time = std::chrono::seconds(3);

struct SetHaOptions {
    PolicyConsent consent;
    std::string name;
    std::string pattern;
    policy::Mirroring mirroring;
    std::string apply_to = "queues";
    std::int64_t priority = 0;
};

void refuse_without_mirroring(Context& context, session::Management& api, SetHaOptions const& options)
{
    if (!api.get(management::path::k_deprecated_features, management::read_mirroring, "features")) {
        throw Error(
            ExitCode::data, "set-ha: this broker has no mirrored queues; RabbitMQ 4 removed them",
            policy::quorum_advice(options.mirroring, {.name = options.name,
                                                      .pattern = options.pattern,
                                                      .cluster_flags = context.configuration().cluster_flags()}));
    }
}

/// The broker takes any name, and then there is no mirror.
void require_known_nodes(session::Management& api, std::vector<std::string> const& names)
{
    auto const answer = management::read_nodes(api.get(management::path::k_nodes, k_names_time));
    auto const* const nodes = management::value_of(answer);
    if (nodes == nullptr) {
        return;
    }
    std::vector<std::string> known;
    std::ranges::transform(*nodes, std::back_inserter(known), &management::Node::name);
    for (auto const& name : names) {
        if (!std::ranges::contains(known, name)) {
            throw Error(ExitCode::usage, fmt::format("--ha-nodes: no such node \"{}\" in this cluster", name),
                        fmt::format("Its nodes: {}.", fmt::join(known, ", ")));
        }
    }
}

ExitStatus set_ha(Context& context, SetHaOptions const& options)
{
    policy::Policy wanted;
    wanted.vhost = context.settings().vhost;
    wanted.name = options.name;
    wanted.pattern = options.pattern;
    wanted.apply_to = options.apply_to;
    wanted.priority = static_cast<double>(options.priority);
    wanted.definition = policy::definition_of(options.mirroring);
    policy::Pattern const readable(wanted.pattern);

    session::Management api(context, policy::k_policy_time);
    refuse_without_mirroring(context, api, options);
    if (!options.mirroring.nodes.empty()) {
        require_known_nodes(api, options.mirroring.nodes);
    }
    return put_policy(context, api, wanted, options.consent);
}

} // namespace

void add_policy_set_ha(Command policy)
{
    auto const options = std::make_shared<SetHaOptions>();
    auto& mirroring = options->mirroring;
    auto const sub = policy.add_command("set-ha", "Mirror classic queues, up to RabbitMQ 3.13");
    sub.add_text("name", options->name, "NAME", "name of the policy").required();
    sub.add_text("pattern", options->pattern, "PATTERN",
                 "regular expression for queue names; it may match any part of a name, and '.*' matches all")
        .required();
    sub.add_choice("--mode", mirroring.mode, {"all", "exactly", "nodes"},
                   "mirror to all nodes, to a number of nodes, or to named nodes")
        .required();
    sub.add_number("--params", mirroring.params, {.low = 1, .high = 99},
                   "number of replicas for --mode exactly, including the leader");
    sub.add_text("--ha-nodes", mirroring.nodes, "NODE,...", "nodes for --mode nodes: rabbit@a,rabbit@b").delimiter(',');
    sub.add_choice("--sync-mode", mirroring.sync_mode, {"automatic", "manual"},
                   "whether new mirrors copy existing messages (default automatic, which blocks the queue meanwhile)");
    sub.add_number("--sync-batch-size", mirroring.sync_batch_size, {.low = 1}, "messages copied per batch");
    sub.add_choice("--promote-on-failure", mirroring.promote_on_failure, {"always", "when-synced"},
                   "which mirrors may be promoted when the leader fails");
    sub.add_choice("--promote-on-shutdown", mirroring.promote_on_shutdown, {"always", "when-synced"},
                   "which mirrors may be promoted when the leader's node is shut down");
    constexpr std::int64_t k_far = 1'000'000'000;
    sub.add_number("--priority", options->priority, {.low = -k_far, .high = k_far},
                   "priority; the highest of all matching policies applies (default 0)");
    sub.add_choice("--apply-to", options->apply_to, {"queues", "classic_queues", "all"},
                   "what the policy applies to (default queues); classic_queues requires RabbitMQ 3.12");
    add_accept(sub);
    sub.set_examples({{"rmqha policy set-ha ha '^ha\\.' --mode exactly --params 2",
                       "keep two replicas of each queue whose name begins with ha."},
                      {"rmqha policy set-ha ha '.*' --mode all --dry-run", "show which queues would be mirrored"}});
    sub.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, set_ha, options);
}

} // namespace rmqha::cmd
