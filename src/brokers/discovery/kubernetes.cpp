#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/shell.hpp"
#include "discovery/reading.hpp"
#include "runner/kubernetes_json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>

namespace rmqha::discovery {

namespace {

using nlohmann::json;
using Words = std::vector<std::string>;

Words followed_by(Words words, Words const& more)
{
    words.insert(words.end(), more.begin(), more.end());
    return words;
}

/// 0 if the container has no port of one of these names.
std::uint16_t named_port(json const& container, Words const& names)
{
    for (auto const& port : at(container, "/ports")) {
        if (std::ranges::count(names, text_at(port, "/name")) > 0 && at(port, "/containerPort").is_number()) {
            return port["containerPort"].get<std::uint16_t>();
        }
    }
    return 0;
}

/// A StatefulSet, as `kubectl get -o json` shows it.
class StatefulSet {
public:
    explicit StatefulSet(json const& set) : m_set(&set), m_container(&at(set, "/none"))
    {
        for (auto const& container : at(set, "/spec/template/spec/containers")) {
            if (m_container->is_null() &&
                (is_broker_image(text_at(container, "/image")) || text_at(container, "/name") == "rabbitmq")) {
                m_container = &container;
            }
        }
    }

    bool runs_brokers() const { return !m_container->is_null(); }
    std::string own_name() const { return text_at(*m_set, "/metadata/name"); }
    std::string name_space() const { return text_at(*m_set, "/metadata/namespace"); }
    std::string container() const { return text_at(*m_container, "/name"); }
    bool is_bitnami() const { return !variable("RABBITMQ_NODE_NAME", "").empty(); }
    bool needs_tls() const { return named_port(*m_container, {"amqp"}) == 0 && named_port(*m_container, k_amqps) != 0; }

    /// That of the Operator's RabbitmqCluster, else its own.
    std::string name() const
    {
        bool const owned = text_at(*m_set, "/metadata/ownerReferences/0/kind") == "RabbitmqCluster";
        return owned ? text_at(*m_set, "/metadata/ownerReferences/0/name") : own_name();
    }

    bool is_called(std::string const& wanted) const
    {
        return wanted == name() || wanted == own_name() ||
               wanted == text_at(*m_set, "/metadata/labels/app.kubernetes.io~1instance");
    }

    /// Also of pods that do not exist at the moment.
    std::vector<config::Node> nodes() const
    {
        auto const number = [&](char const* pointer, int otherwise) {
            return at(*m_set, pointer).is_number() ? at(*m_set, pointer).get<int>() : otherwise;
        };
        auto const replicas = std::max(number("/spec/replicas", 1), 0);
        std::vector<config::Node> nodes;
        nodes.reserve(static_cast<std::size_t>(replicas));
        for (int i = 0; i < replicas; ++i) {
            nodes.push_back(node_of(fmt::format("{}-{}", own_name(), number("/spec/ordinals/start", 0) + i)));
        }
        return nodes;
    }

    std::string variable(std::string const& wanted, std::string const& pod) const
    {
        return runner::variable_of(*m_container, wanted, {pod, name_space()});
    }

    /// The name and key of the secret that a variable comes from; empty if it does not.
    std::pair<std::string, std::string> secret_of(std::string const& variable) const
    {
        for (auto const& entry : at(*m_container, "/env")) {
            if (text_at(entry, "/name") == variable) {
                return {text_at(entry, "/valueFrom/secretKeyRef/name"), text_at(entry, "/valueFrom/secretKeyRef/key")};
            }
        }
        return {};
    }

    /// The name and key of the secret that is mounted as this file; empty if that is not known.
    std::pair<std::string, std::string> secret_at(std::filesystem::path const& file) const
    {
        for (auto const& mount : at(*m_container, "/volumeMounts")) {
            for (auto const& volume : at(*m_set, "/spec/template/spec/volumes")) {
                if (!file.empty() && text_at(mount, "/mountPath") == file.parent_path().string() &&
                    text_at(volume, "/name") == text_at(mount, "/name")) {
                    return {text_at(volume, "/secret/secretName") + text_at(volume, "/projected/sources/0/secret/name"),
                            file.filename().string()};
                }
            }
        }
        return {};
    }

    /// Those that its pods mount, the Operator's for the default user first.
    Words mounted_secrets() const
    {
        Words names;
        for (auto const& volume : at(*m_set, "/spec/template/spec/volumes")) {
            names.push_back(text_at(volume, "/secret/secretName"));
            for (auto const& source : at(volume, "/projected/sources")) {
                names.push_back(text_at(source, "/secret/name"));
            }
        }
        std::erase(names, "");
        std::stable_partition(names.begin(), names.end(),
                              [](std::string const& one) { return one.ends_with("-default-user"); });
        return names;
    }

private:
    static inline Words const k_amqps{"amqps", "amqp-tls", "amqp-ssl"};

    config::Node node_of(std::string const& pod) const
    {
        auto const port = [&](Words const& plain, Words const& secure) {
            return named_port(*m_container, needs_tls() ? secure : plain);
        };
        auto name = variable(is_bitnami() ? "RABBITMQ_NODE_NAME" : "RABBITMQ_NODENAME", pod);
        bool const is_usable = !name.contains("$(") && name.contains('@');
        config::Node node{.host = fmt::format("{}.{}.{}", pod, text_at(*m_set, "/spec/serviceName"), name_space()),
                          .port = port({"amqp"}, k_amqps),
                          .management_port = port({"management", "mgmt", "stats", "http-stats"}, {"management-tls"}),
                          .prometheus_port = port({"prometheus", "metrics"}, {"prometheus-tls"}),
                          .name = is_usable ? name : ""};
        if (node.host.contains("..")) { // it has no service
            node.host = pod;
        }
        return node;
    }

    json const* m_set;
    json const* m_container;
};

/// `kubectl` has context and namespace.
config::Values login_of(StatefulSet const& set, Words const& kubectl, Tool const& tool)
{
    auto const data_of = [&](std::string const& secret) {
        auto const text = followed_by(kubectl, {"get", "secret", secret, "-o", "json"});
        return at(json_from(tool, text), "/data");
    };
    auto const decoded = [](json const& data, std::string const& key) {
        return base::from_base64(text_at(data, "/" + key)).value_or("");
    };
    auto const login = [&](std::string const& user, std::string const& secret, std::string const& key) {
        auto const format = fmt::format(R"(go-template={{{{index .data "{}" | base64decode}}}})", key);
        return config::Values{
            {"user",
             {!user.empty()      ? user
              : set.is_bitnami() ? "user"
                                 : "guest"}},
            {"password_command", {base::shell_line(followed_by(kubectl, {"get", "secret", secret, "-o", format}))}}};
    };
    std::string const user_variable = set.is_bitnami() ? "RABBITMQ_USERNAME" : "RABBITMQ_DEFAULT_USER";
    auto user = set.variable(user_variable, "");
    if (auto const [secret, key] = set.secret_of(user_variable); !secret.empty()) {
        user = decoded(data_of(secret), key);
    }
    if (auto const [secret, key] = set.secret_of(set.is_bitnami() ? "RABBITMQ_PASSWORD" : "RABBITMQ_DEFAULT_PASS");
        !secret.empty()) {
        return login(user, secret, key);
    }
    if (auto const [secret, key] = set.secret_at(set.variable("RABBITMQ_PASSWORD_FILE", ""));
        !secret.empty() && data_of(secret).contains(key)) {
        return login(user, secret, key);
    }
    for (auto const& secret : set.mounted_secrets()) {
        auto const data = data_of(secret);
        if (data.contains("username") && data.contains("password")) {
            return login(decoded(data, "username"), secret, "password");
        }
        if (data.contains("rabbitmq-password")) {
            return login(user, secret, "rabbitmq-password");
        }
    }
    return {};
}

/// Of all namespaces, or of the context's own if the user may not list the others.
json stateful_sets(Words const& kubectl, std::string const& name_space, Tool const& tool)
{
    auto const get = followed_by(kubectl, {"get", "statefulsets", "-o", "json"});
    if (!name_space.empty()) {
        return json_from(tool, followed_by(get, {"-n", name_space}));
    }
    try {
        return json_from(tool, followed_by(get, {"--all-namespaces"}));
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::denied) {
            throw;
        }
    }
    return json_from(tool, get);
}

StatefulSet chosen_set(json const& list, Search const& search, std::string const& context)
{
    Words all;
    Words found;
    std::vector<StatefulSet> sets;
    for (auto const& item : at(list, "/items")) {
        if (StatefulSet const set(item); set.runs_brokers()) {
            all.push_back(fmt::format("{} -n {}", set.name(), set.name_space()));
            if (search.name.empty() || set.is_called(search.name)) {
                found.push_back(all.back());
                sets.push_back(set);
            }
        }
    }
    require_one(found, all, search,
                fmt::format(R"({}Kubernetes context "{}")",
                            search.name_space.empty() ? "" : fmt::format(R"(namespace "{}" of )", search.name_space),
                            context));
    return sets.front();
}

} // namespace

Cluster find_in_kubernetes(Search const& search, Tool const& tool)
{
    auto context = search.context.empty() ? tool({"kubectl", "config", "current-context"}) : search.context;
    context.erase(context.find_last_not_of("\r\n") + 1);
    Words const kubectl{"kubectl", "--context", context};
    auto const list = stateful_sets(kubectl, search.name_space, tool);
    auto const set = chosen_set(list, search, context);
    Cluster cluster{.name = set.name(),
                    .description = fmt::format(R"(StatefulSet "{}" in namespace "{}" of Kubernetes context "{}")",
                                               set.own_name(), set.name_space(), context),
                    .nodes = set.nodes(),
                    .place = {{"runner.kind", {"kubectl"}},
                              {"runner.context", {context}},
                              {"runner.namespace", {set.name_space()}}},
                    .access = {{"via", {"kubectl"}}, {"runner.container", {set.container()}}}};
    if (cluster.nodes.empty()) {
        throw base::Error(base::ExitCode::no, cluster.description + " has no replicas", "Scale it up first.");
    }
    if (set.is_bitnami()) {
        cluster.access["runner.home"] = {"/opt/bitnami/rabbitmq/.rabbitmq"};
    }
    if (set.needs_tls()) {
        cluster.access["tls"] = {"true"};
    }
    try {
        cluster.login = login_of(set, followed_by(kubectl, {"-n", set.name_space()}), tool);
    } catch (base::Error const& error) {
        cluster.warnings.push_back(fmt::format("cannot read the cluster's secret: {}", error.what()));
    }
    return cluster;
}

} // namespace rmqha::discovery
