#include "audit/collect.hpp"

#include "audit/judging.hpp"
#include "health/asker.hpp"
#include "health/hidden_vhosts.hpp"
#include "health/members.hpp"
#include "health/scope.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::audit {
namespace {

namespace path = management::path;
using management::Problem;

constexpr char const* k_machines = "/api/nodes?columns=name,processors";

/// What is asked, in the order it is read.
std::vector<std::string> questions()
{
    return {path::k_queues,
            path::k_policies,
            path::k_operator_policies,
            path::k_deprecated_features,
            path::k_listeners,
            path::k_web_contexts,
            path::k_users,
            path::k_connections,
            path::k_consumers,
            path::k_channels,
            path::k_vhosts,
            k_machines};
}

Answer<std::size_t> members_of(health::Answers const& answers)
{
    Answer<std::size_t> members = Problem{Problem::Kind::unreachable, "no node reported its members"};
    for (auto const& node : answers.nodes) {
        if (auto const* const nodes = value_of(node.nodes)) {
            auto const* const known = value_of(members);
            members = std::max(known != nullptr ? *known : 0, nodes->size());
        } else if (value_of(members) == nullptr) {
            members = *problem_of(node.nodes);
        }
    }
    return members;
}

/// Both kinds as one, or what kept either from being known.
Answer<std::vector<management::Policy>> policies_of(http::Result const& own, http::Result const& operators)
{
    auto policies = management::read_policies(own);
    auto const more = management::read_policies(operators, management::PolicyKind::operator_policy);
    if (problem_of(policies) != nullptr) {
        return policies;
    }
    if (auto const* const problem = problem_of(more)) {
        return *problem;
    }
    auto& list = std::get<std::vector<management::Policy>>(policies);
    list.insert(list.end(), value_of(more)->begin(), value_of(more)->end());
    return policies;
}

Answer<std::vector<management::Listener>> listeners_of(http::Result const& overview, http::Result const& nodes)
{
    auto const listeners = management::read_listeners(overview);
    auto const web = management::read_web_addresses(nodes);
    if (value_of(listeners) == nullptr || value_of(web) == nullptr) {
        return listeners; // a user without the tag monitoring is told neither
    }
    return management::corrected(*value_of(listeners), *value_of(web));
}

Answer<std::vector<Machine>> machines_of(http::Result const& nodes)
{
    return management::list_of<Machine>(nodes, [](nlohmann::json const& node) {
        return Machine{.node = management::text(node, "name"), .cores = management::number(node, "processors")};
    });
}

Answer<std::vector<management::PolicyQueue>> queues_with_transient_messages(health::Asker& asker)
{
    std::vector<management::PolicyQueue> queues;
    auto const problem = management::for_each_item(
        asker.ask({"/api/queues?columns=vhost,name,type,durable,exclusive,slave_nodes,messages,messages_persistent"})
            .front(),
        [&](nlohmann::json const& queue) {
            if (management::transient_messages_in(queue) > 0U) {
                queues.push_back({.vhost = management::text(queue, "vhost"), .name = management::text(queue, "name")});
            }
        });
    return problem ? Answer<std::vector<management::PolicyQueue>>(*problem) : queues;
}

/// The bindings, which may be many, are asked for only if there is such an exchange.
Answer<std::vector<TransientBinding>> transient_bindings_of(health::Asker& asker)
{
    using management::text;
    std::set<std::pair<std::string, std::string>> transient;
    std::vector<TransientBinding> bindings;
    auto problem = management::for_each_item(
        asker.ask({"/api/exchanges?columns=vhost,name,durable"}).front(), [&](nlohmann::json const& exchange) {
            if (auto const durable = management::truth(exchange, "durable"); durable && !*durable) {
                transient.emplace(text(exchange, "vhost"), text(exchange, "name"));
            }
        });
    if (!problem && !transient.empty()) {
        problem = management::for_each_item(
            asker.ask({"/api/bindings?columns=vhost,source,destination,destination_type"}).front(),
            [&](nlohmann::json const& one) {
                if (text(one, "destination_type") == "queue" &&
                    transient.contains({text(one, "vhost"), text(one, "source")})) {
                    bindings.push_back({text(one, "vhost"), text(one, "source"), text(one, "destination")});
                }
            });
    }
    if (problem) {
        return *problem;
    }
    return bindings;
}

void set_clients(Facts& facts, Problem const& problem)
{
    facts.connections = problem;
    facts.consumers = problem;
    facts.channels = problem;
}

/// What kept this user from being told all of what clients do, though the broker may have listed some.
std::optional<Problem> clients_hidden(Facts const& facts, health::Asker const& asker)
{
    if (!asker.has_tag("administrator") && !asker.has_tag("monitoring")) {
        return Problem{Problem::Kind::permission, "user lacks the monitoring tag"}; // it sees its own only
    }
    // Then the list of connections is empty, or without what the rules judge by.
    auto const* const problem = problem_of(facts.consumers);
    if (problem != nullptr && problem->cause == Problem::Cause::statistics_disabled) {
        return Problem{Problem::Kind::failed, k_statistics_off};
    }
    return std::nullopt;
}

/// For a cluster whose management API answers on no node: whatever else was said comes from that.
void set_unreached(Facts& facts, health::Answers const& answers)
{
    Problem problem{Problem::Kind::unreachable, "no management API answered"};
    for (auto const& node : answers.nodes) {
        if (auto const* const why = problem_of(node.whoami)) {
            problem = {why->kind, fmt::format("{}: {}", problem.reason, why->reason)};
            break;
        }
    }
    facts.queues = problem;
    facts.policies = problem;
    facts.mirroring = problem;
    facts.listeners = problem;
    facts.users = problem;
    facts.machines = problem;
    facts.hidden_vhosts = problem;
    facts.transient_messages = problem;
    set_clients(facts, problem);
}

} // namespace

Facts collect(health::CollectOptions options, http::Transport& transport, base::Stop const& stop)
{
    options.queues = true;
    auto const answers = health::collect_first(options, transport, stop);

    Facts facts;
    facts.user = answers.user;
    facts.snapshot = health::assemble(answers);
    facts.members = members_of(answers);
    for (auto const& node : facts.snapshot.nodes) {
        facts.version = facts.version.empty() ? node.version : facts.version;
    }
    health::Asker asker(answers, options, transport, stop);
    if (asker.who() == nullptr) {
        set_unreached(facts, answers);
        return facts;
    }
    auto const results = asker.ask(questions());
    auto result = results.begin();
    facts.queues = management::read_policy_queues(*result++);
    facts.policies = policies_of(result[0], result[1]);
    result += 2;
    facts.mirroring = management::read_mirroring(*result++);
    facts.listeners = listeners_of(result[0], result[1]);
    result += 2;
    facts.users =
        management::read_users_with_hashes(*result++, [&](auto const& one) { return asker.ask({one}).front(); });
    facts.connections = management::read_connections(*result++);
    facts.consumers = management::read_consumers(*result++);
    facts.channels = management::read_channels(*result++);
    facts.hidden_vhosts = health::hidden_vhosts(asker, *result++);
    facts.machines = machines_of(*result++);
    auto const* const no_consumers = problem_of(facts.consumers); // without statistics, queues are listed all the same
    if (no_consumers != nullptr && no_consumers->cause == Problem::Cause::statistics_disabled) {
        facts.transient_messages = Problem{Problem::Kind::failed, k_statistics_off};
    } else {
        facts.transient_messages = queues_with_transient_messages(asker);
    }
    if (auto const problem = clients_hidden(facts, asker)) {
        set_clients(facts, *problem);
    }
    facts.transient_bindings = transient_bindings_of(asker);
    auto const* const queues = value_of(facts.queues);
    auto const* const policies = value_of(facts.policies);
    if (queues != nullptr && policies != nullptr && policy::need_targets(*queues, *policies)) {
        auto const targets = asker.ask({policy::k_exchanges, policy::k_bindings});
        facts.targets = topology::read_targets(targets[0], targets[1], *queues,
                                               {.version = facts.version, .vhost = {}, .policies = *policies});
    }
    return facts;
}

void narrow(Facts& facts, std::set<std::string> const& vhosts)
{
    auto const keep = [&vhosts](auto& answer) {
        if (auto* const items = std::get_if<0>(&answer)) {
            std::erase_if(*items, [&](auto const& one) { return !vhosts.contains(one.vhost); });
        }
    };
    keep(facts.queues);
    keep(facts.policies);
    keep(facts.consumers);
    keep(facts.transient_bindings);
    keep(facts.transient_messages);
    health::narrow(facts.snapshot, {.vhosts = vhosts});
    facts.hidden_vhosts = std::set<std::string>{};
}

} // namespace rmqha::audit
