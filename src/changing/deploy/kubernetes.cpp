#include "deploy/broker_conf.hpp"
#include "deploy/deploy.hpp"
#include "deploy/placement.hpp"
#include "deploy/template.hpp"
#include "release/features.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::deploy {
namespace {

constexpr std::string_view k_secrets =
    R"(# Made once for this cluster: keep it out of repositories. A new cookie would need all nodes to restart together.
apiVersion: v1
kind: Secret
metadata:
  name: %yaml_name%
  namespace: %yaml_namespace%
  labels: {app.kubernetes.io/name: rabbitmq, app.kubernetes.io/instance: %yaml_name%}
type: Opaque
stringData:
  cookie: %cookie%
  username: admin
  password: %password%
  %monitor_password%
  administrator.conf: |
    %administrator%
)";

constexpr std::string_view k_manifest = R"(# %name%: RabbitMQ %series% on %count% pods.
# %survival%
#
#     kubectl apply -f secrets.yaml -f rabbitmq.yaml
#
# Before you delete the cluster, spare its pods the checks that keep the others alive:
#
#     kubectl -n %namespace% label pod -l app.kubernetes.io/instance=%name% skip-checks=yes

apiVersion: v1
kind: ConfigMap
metadata:
  name: %yaml_name%
  namespace: %yaml_namespace%
  labels: {app.kubernetes.io/name: rabbitmq, app.kubernetes.io/instance: %yaml_name%}
data:
  enabled_plugins: |
    %plugins%
  rabbitmq.conf: |
    %conf%
---
# Between nodes. Their names must resolve before they are ready: they find each other while they start.
apiVersion: v1
kind: Service
metadata:
  name: %name%-nodes
  namespace: %yaml_namespace%
  labels: {app.kubernetes.io/name: rabbitmq, app.kubernetes.io/instance: %yaml_name%}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/instance: %yaml_name%}
  ports:
    - {name: epmd, port: 4369}
    - {name: cluster, port: 25672}
---
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: %yaml_name%
  namespace: %yaml_namespace%
  labels: {app.kubernetes.io/name: rabbitmq, app.kubernetes.io/instance: %yaml_name%}
spec:
  selector: {app.kubernetes.io/instance: %yaml_name%}
  ports:
    - {name: amqp, port: 5672}
    - {name: management, port: 15672}
    - {name: prometheus, port: 15692}
---
# Drained nodes, and upgrades of Kubernetes itself, take one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: %yaml_name%
  namespace: %yaml_namespace%
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/instance: %yaml_name%}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: %yaml_name%
  namespace: %yaml_namespace%
  labels: {app.kubernetes.io/name: rabbitmq, app.kubernetes.io/instance: %yaml_name%}
spec:
  serviceName: %name%-nodes
  replicas: %count%
  # All pods start together. One after the other, the first would wait for peers that Kubernetes does not start.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/instance: %yaml_name%}
  template:
    metadata:
      labels: {app.kubernetes.io/name: rabbitmq, app.kubernetes.io/instance: %yaml_name%}
    spec:
      # An hour to hand over queues. Kubernetes kills the pod then, even if queues lose their majority by it.
      terminationGracePeriodSeconds: 3600
      automountServiceAccountToken: false
      # With the settings of the containers, this meets the Pod Security Standard "restricted".
      securityContext: {runAsUser: 999, runAsGroup: 999, runAsNonRoot: true, fsGroup: 999, seccompProfile: {type: RuntimeDefault}}
      %placement%
      initContainers:
        # Erlang wants a cookie that only its owner can read, and a mounted secret is not one.
        - name: cookie
          image: rabbitmq:%series%-management
          command: [install, -m, "400", /secrets/cookie, /var/lib/rabbitmq/.erlang.cookie]
          securityContext: &locked {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 64Mi}}
          volumeMounts:
            - {name: home, mountPath: /var/lib/rabbitmq}
            - {name: secrets, mountPath: /secrets}
      containers:
        - name: rabbitmq
          image: rabbitmq:%series%-management
          securityContext: *locked
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: RABBITMQ_USE_LONGNAME, value: "true"}
            - {name: RABBITMQ_NODENAME, value: "rabbit@$(POD).%name%-nodes.%namespace%"}
          ports:
            - {name: amqp, containerPort: 5672}
            - {name: management, containerPort: 15672}
            - {name: prometheus, containerPort: 15692}
            - {name: epmd, containerPort: 4369}
            - {name: cluster, containerPort: 25672}
          # Without a limit for the CPU: a throttled node misses heartbeats.
          resources:
            requests: {cpu: "1", memory: %memory%Mi}
            limits: {memory: %memory%Mi}
          # There is no liveness probe: a node that waits for its peers must not be killed. Checking the port costs nothing;
          # rabbitmq-diagnostics would start an Erlang VM each time.
          readinessProbe:
            tcpSocket: {port: amqp}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                # Wait until every queue can spare this node, then move its leaders and clients to the others.
                command:
                  - bash
                  - -c
                  - |
                    grep -q . /pod/skip-checks && exit 0
                    %mirrors%
                    # A drained node has stopped its replicas, and would wait for them in vain.
                    rabbitmqctl status --formatter json | grep -q '"is_under_maintenance": *true' && exit 0
                    rabbitmq-upgrade await_online_quorum_plus_one -t 3000 && rabbitmq-upgrade drain -t 300
          volumeMounts:
            - {name: home, mountPath: /var/lib/rabbitmq}
            - {name: data, mountPath: /var/lib/rabbitmq/mnesia}
            - {name: config, mountPath: /etc/rabbitmq/rabbitmq.conf, subPath: rabbitmq.conf}
            - {name: config, mountPath: /etc/rabbitmq/enabled_plugins, subPath: enabled_plugins}
            - {name: secrets, mountPath: /etc/rabbitmq/conf.d/20-administrator.conf, subPath: administrator.conf}
            - {name: pod, mountPath: /pod}
            - {name: temporary, mountPath: /tmp}
            # Up to 3.11, RabbitMQ does not start without its upgrade log, even if it logs to the console.
            - {name: logs, mountPath: /var/log/rabbitmq}
      volumes:
        - {name: home, emptyDir: {}}
        - {name: temporary, emptyDir: {}}
        - {name: logs, emptyDir: {}}
        - {name: config, configMap: {name: %yaml_name%}}
        - {name: secrets, secret: {secretName: %yaml_name%}}
        - name: pod
          downwardAPI:
            items:
              - {path: skip-checks, fieldRef: {fieldPath: "metadata.labels['skip-checks']"}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        %storage_class%
        resources: {requests: {storage: %disk%Mi}}
)";

constexpr std::string_view k_monitor_pod = R"(---
# Metrics of the whole cluster for Prometheus, and a page for each node that is 200 or 503.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: %name%-monitor
  namespace: %yaml_namespace%
  labels: {app.kubernetes.io/name: rmqha, app.kubernetes.io/part-of: %yaml_name%}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: rmqha, app.kubernetes.io/part-of: %yaml_name%}
  template:
    metadata:
      labels: {app.kubernetes.io/name: rmqha, app.kubernetes.io/part-of: %yaml_name%}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "15693"}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsUser: 65534, runAsGroup: 65534, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: rmqha
          image: %image%
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          args: [monitor, serve, --listen, "0.0.0.0:15693"]
          env:
            - {name: RMQHA_NODE, value: "%hosts%"}
            - {name: RMQHA_USER, value: %monitor_user%}
            - {name: RMQHA_PASSWORD, valueFrom: {secretKeyRef: {name: %yaml_name%, key: %monitor_key%}}}
            - {name: XDG_STATE_HOME, value: /state}
          ports:
            - {name: http, containerPort: 15693}
          readinessProbe:
            tcpSocket: {port: http}
          resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
          volumeMounts:
            - {name: state, mountPath: /state}
      volumes:
        - {name: state, emptyDir: {}}
)";

constexpr std::string_view k_pods_context = R"(# rmqha --config rmqha.toml monitor status
# The pods' names resolve only inside the Kubernetes cluster: use this file there.
current = "%name%"

[contexts.%name%]
node = [
  %nodes%
]
user = "admin"
password_file = "password"

[contexts.%name%.runner] # how "rmqha failover recover" and others reach the nodes
kind = "kubectl"
namespace = "%namespace%"
%context%
)";

constexpr std::string_view k_await_mirrors = "rabbitmq-upgrade await_online_synchronized_mirror -t 3000 || true";

} // namespace

std::vector<std::string> kubernetes_hosts(std::string const& name, std::string const& name_space, int nodes)
{
    std::vector<std::string> hosts;
    hosts.reserve(static_cast<std::size_t>(nodes));
    for (int i = 0; i < nodes; ++i) {
        hosts.push_back(fmt::format("{0}-{1}.{0}-nodes.{2}", name, i, name_space));
    }
    return hosts;
}

std::vector<File> files_of(Kubernetes const& wanted, Secrets const& secrets)
{
    auto const& cluster = wanted.cluster;
    auto const selector = fmt::format("app.kubernetes.io/instance: {}", yaml_text(cluster.name));
    std::string nodes; // with their names: a node that is down cannot report its own
    for (auto const& host : cluster.hosts) {
        nodes += fmt::format("\"{0},name=rabbit@{0}\",\n", host);
    }
    bool const monitor_user = !secrets.monitor_password.empty();
    Values values{{"name", cluster.name},
                  {"yaml_name", yaml_text(cluster.name)},
                  {"namespace", wanted.name_space},
                  {"yaml_namespace", yaml_text(wanted.name_space)},
                  {"nodes", without_last_line_end(nodes)},
                  {"context", context_setting(wanted.tool_context)}};
    auto secret_values = values;
    secret_values.insert(secret_values.end(),
                         {{"cookie", secrets.cookie},
                          {"password", secrets.password},
                          {"monitor_password", monitor_user ? "monitor-password: " + secrets.monitor_password : ""},
                          {"administrator", without_last_line_end(administrator_conf(secrets))}});
    values.insert(values.end(), {{"series", to_string(cluster.series)},
                                 {"count", std::to_string(cluster.hosts.size())},
                                 {"survival", survival_of(wanted)},
                                 {"plugins", without_last_line_end(enabled_plugins(cluster))},
                                 {"conf", without_last_line_end(broker_conf(cluster))},
                                 {"placement", without_last_line_end(affinity(selector, wanted.zones) +
                                                                     spread_constraint(selector, wanted.zones))},
                                 {"memory", mebibytes(cluster.memory.value_or(0))},
                                 {"mirrors", release::has(release::Version{cluster.series}, release::Feature::mirroring)
                                                 ? std::string(k_await_mirrors)
                                                 : ""},
                                 {"storage_class", storage_class(wanted)},
                                 {"disk", mebibytes(wanted.disk)},
                                 {"image", wanted.monitor_image},
                                 {"monitor_user", monitor_user ? "monitor" : "admin"},
                                 {"monitor_key", monitor_user ? "monitor-password" : "password"},
                                 {"hosts", fmt::format("{}", fmt::join(cluster.hosts, " "))}});
    auto text = filled(k_manifest, values);
    if (!wanted.monitor_image.empty()) {
        text += filled(k_monitor_pod, values);
    }
    return {{"rabbitmq.yaml", text},
            {"rmqha.toml", filled(k_pods_context, values)},
            {"secrets.yaml", filled(k_secrets, secret_values), 0600},
            {.path = "password", .text = secrets.password + "\n", .mode = 0600, .derived = true}};
}

Secrets secrets_in(std::string_view secrets_yaml)
{
    return {.cookie = value_after(secrets_yaml, "\n  cookie: "),
            .password = value_after(secrets_yaml, "\n  password: "),
            .monitor_password = value_after(secrets_yaml, "\n  monitor-password: ")};
}

} // namespace rmqha::deploy
