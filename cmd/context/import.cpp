#include "cmd/context/import.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/own_text.hpp"
#include "cmd/context/changes.hpp"

#include "base/advice.hpp"
#include "base/secrets.hpp"
#include "base/units.hpp"
#include "config/edit.hpp"
#include "discovery/cluster.hpp"
#include "output/json.hpp"
#include "session/management.hpp"
#include "session/other_cluster.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

constexpr base::milliseconds k_import_time = std::chrono::seconds(60);

struct ImportOptions {
    discovery::Cluster (*find)(discovery::Search const&, discovery::Tool const&) = nullptr;
    discovery::Search search{};
    std::string name{}; ///< of the context; empty: the cluster's
};

/// Null if there is no context of this name. Throws Error(usage) if there is one for another cluster.
config::ContextEntry const* earlier_import(config::Configuration& configuration, std::string const& name,
                                           discovery::Cluster const& cluster)
{
    auto const& known = configuration.contexts();
    auto const entry = std::ranges::find(known, name, &config::ContextEntry::name);
    if (entry == known.end()) {
        return nullptr;
    }
    auto const& values = entry->source.values;
    bool const is_same = std::ranges::all_of(cluster.place, [&](auto const& setting) {
        return values.contains(setting.first) && values.at(setting.first) == setting.second;
    });
    if (!is_same || entry->path != configuration.own_file().string()) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format(R"(context "{}" exists already, in {})", name, entry->path),
                          "Choose another name with --as NAME.");
    }
    return &*entry;
}

/// Options that were typed come first, then what the context has, then what was found. The nodes are those found.
config::Values imported_settings(config::Configuration& configuration, discovery::Cluster const& cluster,
                                 config::ContextEntry const* earlier)
{
    static std::vector<std::string> const k_logins{"user", "password_file", "password_command", "token_file",
                                                   "token_command"};
    std::vector<std::string> typed;
    for (auto const& [name, values] : configuration.flags()) {
        if (name != "node" && name != "uri" && name != "deadline" && !cluster.place.contains(name)) {
            typed.push_back(name + "=" + values.back());
        }
    }
    auto settings = context_changes(typed);
    auto const has_login = [](config::Values const& values) {
        return std::ranges::any_of(k_logins, [&](std::string const& name) { return values.contains(name); });
    };
    auto const before = earlier != nullptr ? earlier->source.values : config::Values{};
    if (has_login(settings)) {
        std::ranges::for_each(k_logins, [&](std::string const& name) { settings.try_emplace(name); });
    } else if (!has_login(before)) {
        settings.insert(cluster.login.begin(), cluster.login.end());
    }
    for (auto const* const found : {&cluster.place, &cluster.access}) {
        std::ranges::copy_if(*found, std::inserter(settings, settings.end()),
                             [&](auto const& setting) { return !before.contains(setting.first); });
    }
    std::ranges::transform(cluster.nodes, std::back_inserter(settings["node"]), config::to_text);
    return settings;
}

/// A node that is missing now may be the one with the data, and the context is the last place that has its name.
void warn_of_dropped_nodes(Context& context, config::ContextEntry const& earlier, discovery::Cluster const& cluster)
{
    auto const before = earlier.source.values.find("node");
    for (auto const& text : before == earlier.source.values.end() ? std::vector<std::string>{} : before->second) {
        auto const name = config::parse_node(text).name;
        if (name.empty() || std::ranges::count(cluster.nodes, name, &config::Node::name) > 0) {
            continue;
        }
        context.console.warn(fmt::format(
            "{} is no longer among the nodes. If you have not removed it, {}", name,
            cluster.place.contains("runner.namespace")
                ? "scale the StatefulSet up, and import it again"
                : fmt::format(
                      R"(its data may still be in the volume: give its container "hostname: {}", and import it again)",
                      name.substr(name.find('@') + 1))));
    }
}

/// The user's name as the broker has it.
std::string log_in_to(Context& context, config::ContextEntry const& entry)
{
    session::OtherCluster cluster(context, entry);
    session::Management api(context, cluster.settings(), cluster.credentials(), context.deadline(k_import_time));
    return api.get(management::path::k_whoami, management::read_whoami, "login").name;
}

base::ExitCode import_cluster(Context& context, ImportOptions const& options)
{
    auto& console = context.console;
    auto& configuration = context.configuration();
    auto const cluster =
        options.find(options.search, discovery::make_tool(context.deadline(k_import_time), context.stop));
    console.note(fmt::format("found {}, with {}", cluster.description, base::counted(cluster.nodes.size(), "node")));
    std::ranges::for_each(cluster.warnings, [&](std::string const& warning) { console.warn(warning); });
    auto const name = options.name.empty() ? cluster.name : options.name;
    auto const* const earlier = earlier_import(configuration, name, cluster);
    if (earlier != nullptr) {
        warn_of_dropped_nodes(context, *earlier, cluster);
    }
    auto const* const current = configuration.context();
    bool const is_default = current == nullptr || current->name == name;

    std::optional<OwnText> own(std::in_place, context);
    auto const path = own->path.string();
    auto text = config::with_context(own->text, path, name, imported_settings(configuration, cluster, earlier));
    text = current == nullptr ? config::with_current(text, name) : text;
    auto const file = config::parse_file(text, path, {});
    auto const& entry = *std::ranges::find(file.contexts, name, &config::ContextEntry::name);
    config::resolve({entry.source});
    auto json = output::document({{"name", name},
                                  {"file", path},
                                  {"nodes", config::labels(cluster.nodes)},
                                  {"current", is_default},
                                  {"dry_run", context.dry_run()},
                                  {"user", nullptr}});
    json = with_changed(context, json, text != own->text);
    if (context.dry_run()) {
        console.note(fmt::format("would write {}:", path));
        answer(context, base::without_secrets(text), json);
        return base::ExitCode::ok;
    }
    base::rewrite_file(path, text);
    own.reset();
    auto page = fmt::format("context \"{}\" {} {}\n", name, earlier == nullptr ? "added to" : "updated in", path);
    try {
        auto const user = log_in_to(context, entry);
        json["user"] = user;
        page += base::advice("logged in as \"{}\"; next: {}\n", user,
                             base::command("rmqha monitor status").reaching({.context = is_default ? "" : name}))
                    .text();
    } catch (base::Error const& error) {
        answer(context, page, json);
        auto const* const login = "To give a login, run this command again with --user and --password-file.";
        throw base::Error(base::ExitCode::partial,
                          fmt::format("the context is saved, but does not work yet: {}", error.what()),
                          error.code() == base::ExitCode::denied ? login : error.hint());
    }
    answer(context, page, json);
    return base::ExitCode::ok;
}

} // namespace

void add_context_import(Command context)
{
    auto const import =
        context.add_command("import", "Find a cluster in Kubernetes or Docker, and save it as a context");
    auto const add = [&](Command command, ImportOptions const& defaults, std::string const& name_help) {
        auto options = std::make_shared<ImportOptions>(defaults);
        command.add_text("cluster", options->search.name, "CLUSTER", name_help + " (default: the only one)");
        command.add_text("--as", options->name, "NAME", "name of the context (default: the cluster's)");
        command.unused_if(
            {"--runner-kind", "--runner-context"}, [](Context& /*context*/) { return true; },
            "the import sets it; to choose where it looks, use --kube-context or --docker-context");
        command.set_action(
            {needs::k_by_name | Need::vhost | needs::k_amqp | Need::publishing | Need::hosts | Need::streaming,
             Effect::writes_files, Scope::local},
            import_cluster, options);
        return options;
    };

    auto const kubernetes = import.add_command("kubernetes", "Import a cluster that runs in pods, with its login");
    auto const pods = add(kubernetes, {.find = discovery::find_in_kubernetes},
                          "name of the RabbitmqCluster, Helm release or StatefulSet");
    kubernetes.add_text("-n,--namespace", pods->search.name_space, "NAME", "look only in this namespace");
    kubernetes.add_text("--kube-context", pods->search.context, "NAME",
                        "context of kubectl (default: its current one)");
    kubernetes.set_examples({{"rmqha context import kubernetes", "if there is one cluster"},
                             {"rmqha context import kubernetes orders -n shop --as prod", "one of several"}});

    auto const docker = import.add_command("docker", "Import a container, or the brokers of a Compose project");
    auto const containers =
        add(docker, {.find = discovery::find_in_docker}, "name of the container or Compose project");
    docker.add_text("--docker-context", containers->search.context, "NAME",
                    "context of docker (default: its current one)");
    docker.set_examples({{"rmqha context import docker", "if one cluster is running"},
                         {"rmqha context import docker shop --as dev", "the Compose project shop"}});
}

} // namespace rmqha::cmd
