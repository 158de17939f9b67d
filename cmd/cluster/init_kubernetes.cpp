#include "cmd/cluster/init.hpp"

#include "base/error.hpp"
#include "deploy/names.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;

deploy::Kubernetes kubernetes_wanted(InitOptions const& options)
{
    deploy::require_name("--namespace", options.name_space);
    deploy::require_name("--name", options.name);
    // Services are called after it, and labels of up to 63 characters: NAME-server-0123456789 with the operator.
    constexpr std::size_t k_longest_name = 45;
    constexpr std::size_t k_longest_namespace = 63;
    if (options.name.find_first_of("0123456789") == 0 || options.name.size() > k_longest_name) {
        throw Error(ExitCode::usage, fmt::format("--name \"{}\": not a valid name in Kubernetes", options.name),
                    fmt::format("Begin with a letter, and use at most {} characters.", k_longest_name));
    }
    if (options.name_space.size() > k_longest_namespace) {
        throw Error(ExitCode::usage, fmt::format("--namespace: longer than {} characters", k_longest_namespace));
    }
    require_image(options.monitor_image);
    if (!options.storage_class.empty()) {
        deploy::require_name("--storage-class", options.storage_class, ".");
    }
    for (auto const& zone : options.zones) {
        deploy::require_name("--zones", zone, "_.");
    }
    constexpr std::uint64_t k_usual_disk = 20'480 * deploy::k_mebibyte;
    deploy::Kubernetes wanted{
        .cluster = cluster_wanted(options, deploy::kubernetes_hosts(options.name, options.name_space, options.nodes)),
        .name_space = options.name_space,
        .disk = options.disk.value_or(k_usual_disk),
        .storage_class = options.storage_class,
        .zones = options.zones,
        .monitor_image = options.monitor_image};
    set_memory(wanted.cluster);
    if (wanted.disk < 2 * *wanted.cluster.memory) {
        throw Error(ExitCode::usage, "--disk: must be at least twice --memory",
                    "Publishers are blocked when less disk space is free than the node has memory.");
    }
    return wanted;
}

std::string survival_of(InitOptions const& options)
{
    return options.zones.empty() ? deploy::survival(options.nodes)
                                 : deploy::survival(deploy::spread(options.nodes, options.zones));
}

/// Those of the running cluster, if an earlier run has written them. Only a new cluster can be given more users.
deploy::Secrets kubernetes_secrets(InitOptions const& options, deploy::Cluster const& cluster)
{
    if (auto const earlier = earlier_file(options, "secrets.yaml")) {
        return deploy::secrets_in(*earlier);
    }
    auto secrets = new_secrets();
    if (!options.monitor_image.empty() && has(cluster.version(), release::Feature::default_users)) {
        secrets.monitor_password = new_secrets().password;
    }
    return secrets;
}

} // namespace

ExitCode init_kubernetes(Context& context, InitOptions const& options)
{
    auto wanted = kubernetes_wanted(options);
    wanted.tool_context = tool_context(context, options);
    auto const secrets = kubernetes_secrets(options, wanted.cluster);
    auto const kubectl = tool_in("kubectl", wanted.tool_context);
    Deployment deployment{
        .name = options.name,
        .files = files_of(wanted, secrets),
        .notes = {survival_of(options)},
        .next = {kubectl + " apply -f secrets.yaml -f rabbitmq.yaml",
                 fmt::format("{} -n {} rollout status statefulset/{}", kubectl, options.name_space, options.name)}};
    if (secrets.password.empty()) { // secrets.yaml was changed, perhaps encrypted
        std::erase_if(deployment.files, [](auto const& file) { return file.derived; });
        deployment.notes.emplace_back("rmqha.toml expects the password of admin in a file called password.");
    }
    if (!options.monitor_image.empty() && secrets.monitor_password.empty()) {
        deployment.notes.emplace_back(
            "The monitor logs in as admin: its own user needs a new cluster of 3.12 or later.");
    }
    if (wanted.tool_context.empty()) {
        deployment.next.push_back(pin_command(options, "kubectl config current-context"));
    }
    deployment.next.emplace_back("rmqha --config rmqha.toml monitor status   # where the pods' names resolve");
    return write_deployment(context, options.deployment, deployment);
}

ExitCode init_operator(Context& context, InitOptions const& options)
{
    return write_deployment(context, options.deployment,
                            {.name = options.name,
                             .files = files_for_operator(kubernetes_wanted(options)),
                             .notes = {survival_of(options)},
                             .next = {"kubectl apply -f rabbitmq.yaml"}});
}

} // namespace rmqha::cmd
