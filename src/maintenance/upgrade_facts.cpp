#include "maintenance/upgrade_facts.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "health/asker.hpp"
#include "health/hidden_vhosts.hpp"
#include "management/fields.hpp"
#include "runner/tool.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::maintenance {
namespace {

namespace path = management::path;
using management::Problem;

constexpr char const* k_versions = "/api/nodes?columns=name,running,applications";

/// Has the node print its own files, which others may not read. It runs in the node, whose Erlang may be old.
constexpr char const* k_print_settings = "lists:foreach(fun(F) -> {ok, B} = file:read_file(F), io:format(\"~ts~n\", "
                                         "[B]) end, rabbit_config:config_files()).";

UpgradeFacts::Node node_of(nlohmann::json const& item)
{
    UpgradeFacts::Node node{
        .name = management::text(item, "name"), .version = {}, .running = management::truth(item, "running") == true};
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

std::string_view trimmed(std::string_view text)
{
    constexpr auto* k_blanks = " \t\r";
    auto const first = std::min(text.find_first_not_of(k_blanks), text.size());
    return text.substr(first, text.find_last_not_of(k_blanks) + 1 - first);
}

bool is_removed_somewhere(std::string_view key)
{
    return std::ranges::any_of(release::releases(), [key](release::Release const& release) {
        return std::ranges::any_of(release.settings, [key](release::RemovedSetting const& removed) {
            return removed.key.starts_with('*') ? key.ends_with(removed.key.substr(1)) : key == removed.key;
        });
    });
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
    auto const results = asker.ask(
        {k_versions, path::k_overview, path::k_queues, path::k_channels, path::k_connections, path::k_vhosts});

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
    facts.settings = Problem{Problem::Kind::unreachable, "the nodes' hosts were not asked"};
    snapshot = health::assemble(answers);
    add_versions(facts.nodes, snapshot);
    return facts;
}

std::vector<Setting> settings_in(std::string const& node, std::string_view conf)
{
    std::vector<Setting> settings;
    while (!conf.empty()) {
        auto const end = std::min(conf.find('\n'), conf.size());
        auto const line = trimmed(conf.substr(0, end));
        conf.remove_prefix(std::min(end + 1, conf.size()));
        auto const equals = line.find('=');
        if (line.starts_with('#') || equals == std::string_view::npos) {
            continue;
        }
        auto const key = trimmed(line.substr(0, equals));
        settings.push_back({node, std::string(key), std::string(trimmed(line.substr(equals + 1)))});
    }
    return settings;
}

std::vector<Setting> removed_settings(std::string const& node, std::string_view conf)
{
    auto settings = settings_in(node, conf);
    std::erase_if(settings, [](Setting const& setting) { return !is_removed_somewhere(setting.key); });
    return settings;
}

Answer<std::vector<Setting>> read_settings(runner::Runner& runner, std::vector<std::string> const& nodes,
                                           base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<Setting> settings;
    for (auto const& node : nodes) {
        try {
            auto const text = runner::run_well(
                runner, node, {.argv = {"rabbitmqctl", "eval", k_print_settings}, .input = {}, .deadline = deadline},
                stop);
            auto const found = removed_settings(node, text);
            settings.insert(settings.end(), found.begin(), found.end());
        } catch (base::Error const& error) {
            return Problem{Problem::Kind::unreachable, error.what()};
        }
    }
    return settings;
}

} // namespace rmqha::maintenance
