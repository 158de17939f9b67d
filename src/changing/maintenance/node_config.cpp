#include "maintenance/node_config.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "erlang/eval.hpp"
#include "management/fields.hpp"
#include "release/catalog.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <sstream>

namespace rmqha::maintenance {
namespace {

std::string_view trimmed(std::string_view text)
{
    constexpr auto* k_blanks = " \t\r";
    auto const first = std::min(text.find_first_not_of(k_blanks), text.size());
    return text.substr(first, text.find_last_not_of(k_blanks) + 1 - first);
}

std::string_view take_conf_line(std::string_view& text)
{
    auto const end = std::min(text.find('\n'), text.size());
    auto const line = trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    return line;
}

/// Whether a file of Erlang terms is more than comments and an empty list.
bool has_erlang_terms(std::string_view text)
{
    while (!text.empty()) {
        auto const line = take_conf_line(text);
        if (line.substr(0, line.find('%')).contains('{')) {
            return true;
        }
    }
    return false;
}

void add_config_file(NodeConfig& config, std::string const& file, std::string_view text)
{
    if (file.ends_with(".config")) {
        if (has_erlang_terms(text)) {
            config.unchecked.push_back({file, "settings in Erlang terms cannot be checked"});
        }
        return;
    }
    auto const settings = settings_in(file, text);
    config.settings.insert(config.settings.end(), settings.begin(), settings.end());
    while (!text.empty()) {
        if (auto const line = take_conf_line(text); line.starts_with("include ") && !line.contains('=')) {
            config.unchecked.push_back({std::string(trimmed(line.substr(line.find(' ')))),
                                        "files that rabbitmq.conf includes are not checked"});
        }
    }
}

/// The paths from which definitions are imported at boot. A URL is noted as unchecked.
std::vector<std::string> definition_paths(NodeConfig& config)
{
    if (!config.value_of("definitions.https.url").empty()) { // it may hold a password
        config.unchecked.push_back({"definitions.https.url", "the definitions at this URL are imported at boot"});
    }
    std::vector<std::string> paths;
    for (auto const* const key : {"load_definitions", "management.load_definitions", "definitions.local.path"}) {
        if (auto path = config.value_of(key); !path.empty() && std::ranges::count(paths, path) == 0) {
            paths.push_back(std::move(path));
        }
    }
    return paths;
}

/// The list that print_named_files.erl takes.
std::vector<std::string> named_files_of(NodeConfig const& config)
{
    std::vector<std::string> pairs;
    for (auto const& setting : config.settings) {
        if (release::names_checked_file(setting.key)) {
            pairs.push_back(base::to_base64(setting.key) + ":" + base::to_base64(config.value_of(setting.key)));
        }
    }
    return pairs;
}

void add_printed_files(NodeConfig& config, std::string const& output)
{
    std::istringstream lines(output);
    for (std::string line; std::getline(lines, line);) {
        std::string kind;
        std::string encoded_name;
        std::string encoded_text;
        std::istringstream(line) >> kind >> encoded_name >> encoded_text;
        auto const name = base::from_base64(encoded_name).value_or("");
        auto const text = base::from_base64(encoded_text);
        if (kind == "plugin") {
            auto plugins = config.plugins ? *config.plugins : std::vector<std::string>{};
            plugins.push_back(name);
            config.plugins = std::move(plugins);
        } else if (kind == "named" && text) {
            config.named_files[name] = *text == "pem"     ? FileContent::pem
                                       : *text == "other" ? FileContent::other
                                                          : FileContent::unreadable;
        } else if (kind == "conf" && text) {
            add_config_file(config, name, *text);
        } else if (kind == "definitions" && text) {
            add_boot_definitions(config, name, *text);
        } else if (kind == "conf" || kind == "definitions" || kind == "unreadable") {
            config.unchecked.push_back({name, "the node cannot read it: " + text.value_or("its output is cut off")});
        }
    }
}

http::Result as_list_answer(nlohmann::json const& list)
{
    return http::Response{.status = 200, .body = base::json_text(list)};
}

/// Definitions keep operator policies among the runtime parameters.
nlohmann::json operator_policies_in(nlohmann::json const& parameters)
{
    auto policies = nlohmann::json::array();
    for (auto const& parameter : parameters) {
        if (management::text(parameter, "component") == "operator_policy") {
            auto policy = management::object_in(parameter, "value");
            policy["vhost"] = management::text(parameter, "vhost");
            policy["name"] = management::text(parameter, "name");
            policies.push_back(std::move(policy));
        }
    }
    return policies;
}

} // namespace

std::string NodeConfig::value_of(std::string_view key) const
{
    auto const last = std::find_if(settings.rbegin(), settings.rend(), [&](auto const& one) { return one.key == key; });
    if (last == settings.rend()) {
        return {};
    }
    std::string_view const value = last->value;
    if (value.starts_with('\'')) {
        return std::string(value.substr(1, value.find('\'', 1) - 1));
    }
    return std::string(trimmed(value.substr(0, value.find('#'))));
}

std::vector<Setting> settings_in(std::string const& file, std::string_view conf)
{
    constexpr std::string_view k_multiline = "'''";
    std::vector<Setting> settings;
    while (!conf.empty()) {
        auto const line = take_conf_line(conf);
        auto const equals = line.find('=');
        if (line.starts_with('#') || equals == std::string_view::npos) {
            continue;
        }
        auto const value = trimmed(line.substr(equals + 1));
        settings.push_back({file, std::string(trimmed(line.substr(0, equals))), std::string(value)});
        if (value == k_multiline) {
            conf.remove_prefix(std::min(conf.find(k_multiline), conf.size()));
        }
    }
    return settings;
}

NodeConfig config_in(std::string const& file, std::string_view conf)
{
    NodeConfig config{.node = file};
    add_config_file(config, file, conf);
    for (auto const& path : definition_paths(config)) {
        config.unchecked.push_back({path, "these definitions are imported at boot, and only the nodes can read them"});
    }
    return config;
}

void add_boot_definitions(NodeConfig& config, std::string const& file, std::string const& text)
{
    auto const document = base::parsed_json<nlohmann::json>(text);
    auto const list = [&](char const* key) {
        auto const* const found = management::member(document, key);
        return found == nullptr ? nlohmann::json::array() : *found;
    };
    auto const policies = management::read_policies(as_list_answer(list("policies")));
    auto const operators = management::read_policies(as_list_answer(operator_policies_in(list("parameters"))),
                                                     management::PolicyKind::operator_policy);
    auto const queues = management::read_policy_queues(as_list_answer(list("queues")));
    if (!document.is_object() || problem_of(policies) != nullptr || problem_of(operators) != nullptr ||
        problem_of(queues) != nullptr) {
        config.unchecked.push_back({file, "it is imported at boot, but holds no valid definitions"});
        return;
    }
    BootDefinitions definitions{file, *management::value_of(policies), *management::value_of(queues)};
    std::ranges::copy(*management::value_of(operators), std::back_inserter(definitions.policies));
    config.definitions.push_back(std::move(definitions));
}

NodeConfig read_config_files(runner::Runner& runner, std::string const& node, base::TimePoint deadline,
                             base::Stop const& stop)
{
    constexpr std::uint64_t k_largest_file = 1U << 20U;
    auto const places = runner.places(node, deadline, stop);
    std::set<std::string> more;
    if (!places.settings.empty()) {
        auto const directory = places.settings.substr(0, places.settings.rfind('/') + 1);
        std::istringstream found(
            runner.run(node, {{"find", directory, "-maxdepth", "1", "-name", "*.conf"}, {}, deadline}, stop).output);
        for (std::string file; std::getline(found, file);) {
            more.insert(file);
        }
    }
    std::vector<runner::FileEnd> files{
        {places.config.empty() ? "/etc/rabbitmq/rabbitmq.conf" : places.config, k_largest_file}};
    for (auto const& file : more) {
        files.push_back({file, k_largest_file});
    }
    NodeConfig config{.node = node};
    auto const texts = runner.read_all(node, files, deadline, stop);
    for (std::size_t i = 0; i < files.size(); ++i) {
        if (auto const* const error = std::get_if<base::Error>(&texts[i]); error == nullptr) {
            add_config_file(config, files[i].path, std::get<std::string>(texts[i]));
        } else if (error->code() != base::ExitCode::data || files.size() == 1) {
            throw base::Error(*error);
        }
    }
    return config;
}

management::Answer<std::vector<NodeConfig>> read_node_configs(runner::Runner& runner,
                                                              std::vector<std::string> const& nodes,
                                                              base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<NodeConfig> configs;
    for (auto const& node : nodes) {
        NodeConfig config{.node = node};
        auto const add_output_of = [&](erlang::Script script, std::vector<std::string> const& values) {
            auto const job = runner::question(erlang::eval_command(script, values), deadline);
            add_printed_files(config, runner::run_well(runner, node, job, stop));
        };
        try {
            add_output_of(erlang::k_print_config, {});
            for (auto const& path : definition_paths(config)) {
                add_output_of(erlang::k_print_definitions, {base::to_base64(path)});
            }
            if (auto const pairs = named_files_of(config); !pairs.empty()) {
                add_output_of(erlang::k_print_named_files, {erlang::list(pairs)});
            }
        } catch (base::Error const& error) {
            return management::Problem{management::Problem::Kind::unreachable, error.what()};
        }
        configs.push_back(std::move(config));
    }
    return configs;
}

} // namespace rmqha::maintenance
