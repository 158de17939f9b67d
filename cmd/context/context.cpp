#include "cmd/cli/command.hpp"
#include "cmd/cli/lists.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/own_text.hpp"
#include "cmd/context/changes.hpp"
#include "cmd/context/import.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/secrets.hpp"
#include "base/shell.hpp"
#include "config/configuration.hpp"
#include "config/edit.hpp"
#include "output/json.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>
#include <utility>

namespace rmqha::cmd {

namespace {

namespace fs = std::filesystem;
using base::Error;
using base::ExitCode;
using config::ContextEntry;
using nlohmann::ordered_json;

std::string kind_of(ContextEntry const& entry)
{
    return entry.local ? "local" : "config";
}

/// A context's nodes; a context that cannot be used says why instead, so that the others are still listed.
struct Nodes {
    std::vector<config::Node> nodes;
    std::string problem;
};

Nodes nodes_of(ContextEntry const& entry)
{
    if (entry.problem) {
        return {.nodes = {}, .problem = entry.problem->what()};
    }
    if (!entry.source.values.contains("node") && !entry.source.values.contains("uri")) {
        return {.nodes = {}, .problem = "it names no node"};
    }
    try {
        return {.nodes = config::resolve({entry.source}).nodes, .problem = {}};
    } catch (Error const& error) {
        return {.nodes = {}, .problem = error.what()};
    }
}

/// The keys of the configuration file, as far as they are set.
void add_service(ordered_json& node, std::string const& name, config::Service const& service)
{
    for (auto const& [key, value] : {std::pair("_host", &service.host), {"_path", &service.path}}) {
        if (!value->empty()) {
            node[name + key] = *value;
        }
    }
    if (service.tls) {
        node[name + "_tls"] = *service.tls;
    }
}

ordered_json to_json(std::vector<config::Node> const& nodes)
{
    auto array = ordered_json::array();
    for (auto const& node : nodes) {
        ordered_json one{{"host", node.host},
                         {"port", node.port},
                         {"management_port", node.management_port},
                         {"prometheus_port", node.prometheus_port},
                         {"weight", node.weight}};
        add_service(one, "management", node.management);
        add_service(one, "prometheus", node.prometheus);
        if (!node.name.empty()) {
            one["name"] = node.name;
        }
        if (!node.ssh.empty()) {
            one["ssh"] = node.ssh;
        }
        if (!node.zone.empty()) {
            one["zone"] = node.zone;
        }
        array.push_back(std::move(one));
    }
    return array;
}

output::List context_list()
{
    return output::List({{"current", {"CURRENT"}},
                         {"name", {"NAME"}},
                         {"kind", {"KIND"}},
                         {"nodes", {.heading = "NODES", .wraps = true}}});
}

ExitCode list_contexts(Context& context, ListStyle const& style)
{
    auto& configuration = context.configuration();
    auto const* const current = configuration.context();
    auto list = context_list();
    auto entries = ordered_json::array();
    for (auto const& entry : configuration.contexts()) {
        auto const [nodes, problem] = nodes_of(entry);
        bool const is_current = current != nullptr && current->name == entry.name;
        list.add({is_current ? "*" : "", entry.name, kind_of(entry),
                  problem.empty() ? output::Field(fmt::format("{}", fmt::join(config::labels(nodes), " ")))
                                  : output::Field(problem, output::Style::bad)});
        ordered_json one{{"name", entry.name},
                         {"current", is_current},
                         {"kind", kind_of(entry)},
                         {"file", entry.path},
                         {"nodes", to_json(nodes)}};
        if (!problem.empty()) {
            one["problem"] = problem;
        }
        entries.push_back(std::move(one));
    }
    if (context.wants_table()) {
        answer_list(context, std::move(list), style,
                    base::advice("no contexts yet; create one with `{}` or `{}`",
                                 base::command("rmqha context set NAME node=HOST"), base::command("rmqha cluster up")));
    } else {
        answer_json(context, output::document({{"contexts", entries}}));
    }
    return ExitCode::ok;
}

/// The values as they may be shown.
std::vector<std::string> shown(std::string const& option, std::vector<std::string> values)
{
    bool const prints_secret = option == "password_command" || option == "token_command";
    std::ranges::transform(values, values.begin(), prints_secret ? base::masked_command : base::without_secrets);
    return values;
}

ExitCode show(Context& context, std::string const& name)
{
    auto& configuration = context.configuration();
    auto const* const current = configuration.context();
    if (name.empty() && current == nullptr) {
        throw Error(ExitCode::config, "no context is selected",
                    base::advice("Name one from `{}`.", base::command("rmqha context list")));
    }
    auto const& entry = name.empty() ? *current : configuration.context(name);
    bool const is_current = current != nullptr && current->name == entry.name;
    auto const [nodes, problem] = nodes_of(entry);

    output::Table table({{.heading = "SETTING"}, {.heading = "VALUE", .wraps = true}});
    table.add({"context", entry.name + (is_current ? " (current)" : "")});
    table.add({"kind", kind_of(entry)});
    table.add({"file", entry.path});
    for (auto const& node : nodes) {
        table.add({"node", config::to_text(node)});
    }
    ordered_json settings = ordered_json::object();
    auto const add = [&](std::string const& key, std::vector<std::string> const& values) {
        if (key != "node") {
            table.add({key, fmt::format("{}", fmt::join(values, " "))});
        }
        settings[key] = values.size() == 1 ? ordered_json(values.front()) : ordered_json(values);
    };
    for (auto const& [option, values] : entry.source.values) {
        add(option, shown(option, values));
    }
    for (auto const& queues : entry.source.queues) {
        add(fmt::format("queues.{}", &queues - entry.source.queues.data() + 1), config::settings_of(queues));
    }
    for (auto const& [command, source] : entry.commands) {
        for (auto const& [option, values] : source.values) {
            add(fmt::format("{}.{}", command, option), shown(option, values));
        }
    }
    auto json = output::document({{"name", entry.name},
                                  {"current", is_current},
                                  {"kind", kind_of(entry)},
                                  {"file", entry.path},
                                  {"nodes", to_json(nodes)},
                                  {"settings", std::move(settings)}});
    if (!problem.empty()) {
        table.add({"problem", {problem, output::Style::bad}});
        json["problem"] = problem;
    }
    answer(context, table.render(context.console.layout()), json);
    return ExitCode::ok;
}

/// Changes the user's own file, or only shows what it would be.
ExitCode write(Context& context, OwnText const& own, std::string const& text, std::string const& done)
{
    auto const& path = own.path;
    if (context.dry_run()) {
        context.console.note(fmt::format("would write {}:", path.string()));
        answer(context, base::without_secrets(text), with_changed(context, output::document(), false));
        return ExitCode::ok;
    }
    base::rewrite_file(path, text);
    context.console.note(done);
    answer_changed(context, text != own.text);
    if (base::has_url_password(text) && base::readable_by_others(path)) {
        context.console.warn(
            fmt::format("{} contains a password and other users can read it; set its mode to 0600", path.string()));
    }
    return ExitCode::ok;
}

ExitCode use(Context& context, std::string const& name)
{
    auto const& entry = context.configuration().context(name);
    OwnText const own(context);
    auto const code = write(context, own, config::with_current(own.text, entry.name),
                            fmt::format("\"{}\" is now the current context", entry.name));
    for (auto const* const variable : {"RMQHA_CONTEXT", "RMQHA_NODE", "RMQHA_URI"}) {
        if (base::environment(variable)) {
            context.console.warn(fmt::format("{} is set and overrides the current context", variable));
        }
    }
    return code;
}

ExitCode set(Context& context, std::string const& name, std::vector<std::string> const& words)
{
    auto& configuration = context.configuration();
    auto const changes = context_changes(words);
    auto const& known = configuration.contexts();
    auto const entry = std::ranges::find(known, name, &ContextEntry::name);
    if (entry != known.end() && entry->local) {
        throw Error(ExitCode::usage, fmt::format("context \"{}\": belongs to a local cluster", name),
                    "Choose another name.");
    }
    if (entry != known.end() && entry->path != configuration.own_file().string()) {
        throw Error(ExitCode::usage, fmt::format("context \"{}\": defined in {}", name, entry->path),
                    fmt::format("Change it there with --config {}, or choose another name.", entry->path));
    }
    bool const adds = std::ranges::any_of(changes, [](auto const& change) { return !change.second.empty(); });
    if (entry == known.end() && !adds) {
        configuration.context(name); // throws: there is none to take anything out of
    }
    OwnText const own(context);
    auto const path = own.path.string();
    auto const text = config::with_context(own.text, path, name, changes);
    auto const file = config::parse_file(text, path, {});
    auto const changed = std::ranges::find(file.contexts, name, &ContextEntry::name);
    refuse_two_clusters(*changed, changes);
    config::resolve({changed->source});
    if (entry != known.end()) {
        warn_of_dropped_silences(context.console, *entry, changes);
    }
    return write(context, own, text,
                 fmt::format("context \"{}\" {} {}", name, entry == known.end() ? "added to" : "changed in", path));
}

ExitCode remove(Context& context, std::string const& name)
{
    auto& configuration = context.configuration();
    auto const& entry = configuration.context(name);
    if (entry.local) {
        throw Error(ExitCode::usage, fmt::format("context \"{}\": belongs to a local cluster", name),
                    "To remove the cluster with all its data: " + base::command("rmqha cluster down --name {}", name));
    }
    if (entry.path != configuration.own_file().string()) {
        throw Error(ExitCode::usage, fmt::format("context \"{}\": defined in {}", name, entry.path),
                    fmt::format("Delete it there with --config {}.", entry.path));
    }
    OwnText const own(context);
    auto const text = config::without_context(own.text, entry.path, name);
    auto const code = write(context, own, text, fmt::format("context \"{}\" deleted from {}", name, entry.path));
    if (!context.dry_run() && config::parse_file(own.text, entry.path, {}).current == name) {
        context.console.warn(base::advice("it was the current context; choose another with `{}`",
                                          base::command("rmqha context use NAME")));
    }
    return code;
}

struct ContextOptions {
    std::string name;
    std::vector<std::string> words;
};

} // namespace

void add_context(Command root)
{
    auto const options = std::make_shared<ContextOptions>();
    auto const context = root.add_command("context", "Save clusters under names, and choose the default one");

    auto const lister =
        context.add_command("list", "List all contexts, from the configuration files and local clusters");
    auto const style = std::make_shared<ListStyle>();
    add_list_options(lister, *style, context_list().names());
    lister.set_examples({{"rmqha context list", "the current one is marked"}});
    lister.set_action({needs::k_local, Effect::reads, Scope::local}, list_contexts, style);

    auto const shower = context.add_command("show", "Show the settings of a context; passwords are hidden");
    shower.add_text("name", options->name, "NAME", "context to show (default: the selected one)");
    shower.set_examples({{"rmqha context show prod --format json", "for scripts"}});
    shower.set_action({needs::k_local, Effect::reads, Scope::local},
                      [options](Context& c) { return show(c, options->name); });

    auto const user = context.add_command("use", "Make a context the default");
    user.add_text("name", options->name, "NAME", "context to use").required();
    user.set_examples({{"rmqha context use prod", "from now on, commands use prod without --context"}});
    user.set_action({Need::json, Effect::writes_files, Scope::local},
                    [options](Context& c) { return use(c, options->name); });

    auto const setter =
        context.add_command("set", "Add a context or change its settings; comments in the file are kept");
    setter.add_text("name", options->name, "NAME", "context to add or change").required();
    setter
        .add_text("setting", options->words, "KEY=VALUE",
                  "KEY=VALUE; repeat node=HOST for more nodes; KEY=\"\" removes a setting")
        .required();
    setter.set_examples({{"rmqha context set prod node=rabbit1 node=rabbit2,weight=2 user=ops", "two nodes, one user"},
                         {"rmqha context set prod thresholds.memory_usage_max=70", "change a threshold"},
                         {"rmqha context set prod vhost=", "back to the default"}});
    setter.set_action({Need::json, Effect::writes_files, Scope::local},
                      [options](Context& c) { return set(c, options->name, options->words); });

    auto const deleter =
        context.add_command("delete", "Delete a context; the cluster and password files are not touched");
    deleter.add_text("name", options->name, "NAME", "context to delete").required();
    deleter.add_if_exists("context");
    deleter.set_examples({{"rmqha context delete staging", "forget the cluster"},
                          {"rmqha context delete ci --if-exists", "in a teardown script"}});
    deleter.set_action({Need::json, Effect::writes_files, Scope::local},
                       [options](Context& c) { return remove(c, options->name); });

    add_context_import(context);
}

} // namespace rmqha::cmd
