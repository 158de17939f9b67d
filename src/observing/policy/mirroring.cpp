#include "policy/mirroring.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/shell.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::policy {
namespace {

using nlohmann::json;

constexpr int k_usual_members = 3;
/// What RabbitMQ 4 takes when nothing is said.
constexpr int k_usual_delivery_limit = 20;

std::string quoted(std::string const& text)
{
    return base::json_text(json(text));
}

/// A majority of an even number of members survives no more failures than one of the odd number below.
std::int64_t members_of(Mirroring const& mirroring)
{
    auto const copies = mirroring.mode == "nodes" ? static_cast<std::int64_t>(mirroring.nodes.size())
                                                  : mirroring.params.value_or(k_usual_members);
    return std::max<std::int64_t>(k_usual_members, copies % 2 == 0 ? copies + 1 : copies);
}

} // namespace

management::PolicyDefinition definition_of(Mirroring const& mirroring)
{
    auto const refuse = [](char const* message, base::Advice const& hint) {
        throw base::Error(base::ExitCode::usage, message, hint);
    };
    if (mirroring.mode == "exactly" && !mirroring.params) {
        refuse("--mode exactly: missing number of replicas",
               "Give it with --params, including the leader: --params 2.");
    }
    if (mirroring.mode != "exactly" && mirroring.params) {
        refuse("--params: requires --mode exactly", "");
    }
    if (mirroring.mode == "nodes" && mirroring.nodes.empty()) {
        refuse("--mode nodes: missing nodes", "Name them with --ha-nodes rabbit@a,rabbit@b.");
    }
    if (mirroring.mode != "nodes" && !mirroring.nodes.empty()) {
        refuse("--ha-nodes: requires --mode nodes", "");
    }
    management::PolicyDefinition definition{{"ha-mode", quoted(mirroring.mode)}};
    if (mirroring.params) {
        definition["ha-params"] = fmt::format("{}", *mirroring.params);
    } else if (!mirroring.nodes.empty()) {
        definition["ha-params"] = base::json_text(json(mirroring.nodes));
    }
    if (mirroring.sync_batch_size) {
        definition["ha-sync-batch-size"] = fmt::format("{}", *mirroring.sync_batch_size);
    }
    auto const add = [&definition](char const* key, std::string const& word) {
        if (!word.empty()) {
            definition[key] = quoted(word);
        }
    };
    // The broker's default is manual, which leaves new mirrors without the messages that the queue already has.
    add("ha-sync-mode", mirroring.sync_mode.empty() ? "automatic" : mirroring.sync_mode);
    add("ha-promote-on-failure", mirroring.promote_on_failure);
    add("ha-promote-on-shutdown", mirroring.promote_on_shutdown);
    return definition;
}

base::Advice quorum_advice(Mirroring const& mirroring, Named const& policy)
{
    auto const members = members_of(mirroring);
    auto const& cluster = policy.cluster_flags;
    return base::advice(
        "This broker replicates quorum queues; a queue's type is set when it is declared.\nNew queues:\n  {}\nor, from "
        "clients, the arguments x-queue-type=quorum and x-quorum-initial-group-size={}.\nMembers and redeliveries of "
        "existing quorum queues:\n  {}",
        base::command("rmqha queue declare NAME --type quorum --group-size {} {}", members, cluster), members,
        base::command("rmqha policy set {} {} target-group-size={} delivery-limit={} --apply-to quorum_queues {}",
                      policy.name, policy.pattern, members, k_usual_delivery_limit, cluster));
}

} // namespace rmqha::policy
