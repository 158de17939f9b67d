#include "maintenance/upgrade_facts.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "erlang/eval.hpp"
#include "health/asker.hpp"
#include "health/hidden_vhosts.hpp"
#include "management/fields.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"
#include "topology/counter.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <sstream>

namespace rmqha::maintenance {
namespace {

namespace path = management::path;
using management::Problem;

constexpr char const* k_versions = "/api/nodes?columns=name,running,applications,enabled_plugins";
constexpr char const* k_deprecated_in_use = "/api/deprecated-features/used";

constexpr char const* k_site_record = "/api/global-parameters/rmqha.site";

UpgradeFacts::Node node_of(nlohmann::json const& item)
{
    UpgradeFacts::Node node{
        .name = management::text(item, "name"), .version = {}, .running = management::truth(item, "running") == true};
    node.plugins = management::texts(item, "enabled_plugins");
    auto const* const applications = management::member(item, "applications");
    if (node.running && applications != nullptr && applications->is_array()) {
        for (auto const& application : *applications) {
            if (management::text(application, "name") == "rabbit") {
                node.version = management::text(application, "version");
            }
        }
    }
    return node;
}

/// Peers learn what a node runs only some time after its start. Those that were asked have said it themselves.
void add_versions(Answer<std::vector<UpgradeFacts::Node>>& nodes, health::Snapshot const& snapshot)
{
    auto* const list = std::get_if<std::vector<UpgradeFacts::Node>>(&nodes);
    for (auto const& known : snapshot.nodes) {
        if (list == nullptr || known.version.empty()) {
            continue;
        }
        auto const node = std::ranges::find(*list, known.name, &UpgradeFacts::Node::name);
        if (node != list->end()) {
            node->version = known.version;
        }
    }
}

Answer<std::vector<management::Policy>> both_kinds(health::ClusterAnswers const& answers)
{
    auto const* const operators = value_of(*answers.operator_policies);
    if (value_of(answers.policies) == nullptr || operators == nullptr) {
        return value_of(answers.policies) == nullptr ? answers.policies : *answers.operator_policies;
    }
    auto all = *value_of(answers.policies);
    all.insert(all.end(), operators->begin(), operators->end());
    return all;
}

} // namespace

UpgradeFacts collect_upgrade_facts(health::CollectOptions options, http::Transport& transport, base::Stop const& stop,
                                   health::Snapshot& snapshot)
{
    options.queues = false; // they are asked for with their arguments, below
    options.traffic = false;
    options.operator_policies = true;
    auto const answers = health::collect_first(options, transport, stop);
    health::Asker asker(answers, options, transport, stop);
    auto const results = asker.ask({k_versions, path::k_overview, path::k_queues, path::k_channels, path::k_connections,
                                    path::k_vhosts, k_deprecated_in_use, k_site_record});

    UpgradeFacts facts;
    facts.nodes = management::named_list_of<UpgradeFacts::Node>(results[0], node_of);
    if (auto const* const response = std::get_if<http::Response>(&results[1])) {
        auto const overview = base::parsed_json<nlohmann::json>(response->body);
        facts.erlang = management::text(overview, "erlang_version");
    }
    facts.flags = answers.cluster.flags;
    facts.policies = both_kinds(answers.cluster);
    facts.queues = management::read_policy_queues(results[2]);
    facts.channels = management::read_channels(results[3]);
    facts.connections = management::read_connections(results[4]);
    if (!asker.has_tag("administrator") && !asker.has_tag("monitoring")) { // it is told of its own only
        Problem const problem{Problem::Kind::permission, "user lacks the tag monitoring"};
        facts.channels = problem;
        facts.connections = problem;
    }
    facts.hidden_vhosts = asker.has_tag("administrator") ? Answer<std::set<std::string>>(std::set<std::string>{})
                                                         : health::hidden_vhosts(asker, results[5]);
    facts.deprecated_in_use = management::read_names(results[6]);
    if (auto const* const response = std::get_if<http::Response>(&results[7])) {
        facts.uses_extra_bcc =
            management::object_in(base::parsed_json<nlohmann::json>(response->body), "value").contains("extra_bcc");
    }
    facts.configs = Problem{Problem::Kind::unreachable, "the nodes' hosts were not asked"};
    snapshot = health::assemble(answers);
    add_versions(facts.nodes, snapshot);
    return facts;
}

std::optional<topology::Count> count_delayed_messages(session::Session& session)
{
    auto const all = topology::Counter(session, std::chrono::seconds(5)).count_delayed(std::nullopt);
    return all && !all->empty() ? std::optional(topology::total_of(*all)) : std::nullopt;
}

void add_channels_from_host(UpgradeFacts& facts, runner::Runner& runner, base::TimePoint deadline,
                            base::Stop const& stop)
{
    auto const* const nodes = value_of(facts.nodes);
    auto const* const reported = value_of(facts.channels);
    auto const is_reported = [](auto const& channel) { return static_cast<bool>(channel.global); };
    if (nodes == nullptr || nodes->empty() || (reported != nullptr && std::ranges::all_of(*reported, is_reported))) {
        return;
    }
    try {
        auto const job = runner::question(erlang::eval_command(erlang::k_print_global_prefetch), deadline);
        std::istringstream lines(runner::run_well(runner, nodes->front().name, job, stop));
        std::vector<management::ChannelPrefetch> channels;
        std::uint64_t count = 0;
        for (std::string name; std::getline(lines >> count >> std::ws, name);) {
            channels.push_back({name, count});
        }
        facts.channels = std::move(channels);
    } catch (base::Error const&) { // the finding says that they are not known
    }
}

} // namespace rmqha::maintenance
