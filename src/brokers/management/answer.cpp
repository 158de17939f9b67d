#include "management/answer.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::management {
namespace {

using nlohmann::json;

/// An object read by `read`, or why not.
template <typename Value, typename Read>
Answer<Value> object_of(http::Result const& result, Read read)
{
    if (auto problem = problem_in(result)) {
        return *problem;
    }
    json const body = base::parsed_json<json>(std::get<http::Response>(result).body);
    if (!body.is_object()) {
        return unreadable("a JSON object");
    }
    return read(body);
}

Node node_of(json const& item)
{
    Node node;
    node.name = text(item, "name");
    node.running = truth(item, "running") == true;
    node.being_drained = truth(item, "being_drained");
    node.partitions = texts(item, "partitions");
    node.memory_used = number(item, "mem_used");
    node.memory_limit = number(item, "mem_limit");
    node.memory_alarm = truth(item, "mem_alarm");
    node.disk_free = number(item, "disk_free");
    node.disk_limit = number(item, "disk_free_limit");
    node.disk_alarm = truth(item, "disk_free_alarm");
    node.fds_used = number(item, "fd_used");
    node.fds_total = number(item, "fd_total");
    node.sockets_used = number(item, "sockets_used");
    node.sockets_total = number(item, "sockets_total");
    if (auto const uptime = number(item, "uptime")) {
        node.uptime = base::milliseconds(*uptime);
    }
    return node;
}

Queue queue_of(json const& item)
{
    Queue queue;
    queue.vhost = text(item, "vhost");
    queue.name = text(item, "name");
    queue.state = text(item, "state");
    queue.policy = text(item, "policy");
    queue.leader = text(item, "leader");
    if (queue.leader.empty()) {
        queue.leader = text(item, "node");
    }
    queue.durable = truth(item, "durable") != false;
    queue.auto_delete = truth(item, "auto_delete") == true;
    queue.exclusive = truth(item, "exclusive") == true;
    queue.members = texts(item, "members").known();
    queue.online = texts(item, "online");
    queue.mirrors = texts(item, "slave_nodes");
    queue.synchronised_mirrors = texts(item, "synchronised_slave_nodes").known();
    queue.synchronised_messages = number(item, "sync_messages");
    queue.messages = number(item, "messages");
    queue.messages_ready = number(item, "messages_ready");
    queue.messages_unacknowledged = number(item, "messages_unacknowledged");
    queue.consumers = number(item, "consumers");
    if (json const* arguments = member(item, "arguments")) {
        queue.type = text(*arguments, "x-queue-type");
        queue.group_size = small_number(*arguments, "x-quorum-initial-group-size");
        if (!queue.group_size) {
            queue.group_size = small_number(*arguments, "x-initial-cluster-size");
        }
        for (auto const& [name, value] : object_in(item, "arguments").items()) {
            if (name != "x-queue-type") { // which most queues have, and long lists need not keep
                queue.arguments[name] = base::json_text(value);
            }
        }
    }
    if (auto const type = text(item, "type"); !type.empty()) {
        queue.type = type;
    } else if (queue.type.empty()) {
        queue.type = "classic";
    }
    return queue;
}

/// Whether it is what a health check answers with 200; the page of a proxy is not.
bool says_ok(http::Response const& response)
{
    return text(base::parsed_json<json>(response.body), "status") == "ok";
}

Problem not_a_health_check()
{
    return unreadable("from a health check");
}

} // namespace

Answer<Whoami> read_whoami(http::Result const& result)
{
    auto answer = object_of<Whoami>(result, [](json const& body) { return Whoami{text(body, "name"), tags(body)}; });
    if (auto* const problem = std::get_if<Problem>(&answer);
        problem != nullptr && problem->kind == Problem::Kind::not_supported) { // every broker has it
        problem->reason = "answers, but has no /api/whoami; if the API has a path prefix, give management=PORT/PATH";
    }
    return answer;
}

Answer<std::string> read_cluster_id(http::Result const& result)
{
    if (auto problem = problem_in(result)) {
        return problem->kind == Problem::Kind::not_supported ? Answer<std::string>(std::string()) : *problem;
    }
    return text(base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body), "value");
}

Answer<Overview> read_overview(http::Result const& result)
{
    return object_of<Overview>(result, [](json const& body) {
        Overview overview{text(body, "node"),
                          text(body, "rabbitmq_version"),
                          text(body, "cluster_name"),
                          {},
                          text(body, "erlang_version")};
        auto const& node_tags = object_in(body, "node_tags");
        overview.zone = text(node_tags, member(node_tags, "zone") != nullptr ? "zone" : "az");
        overview.has_fixed_operator_policies = truth(body, "is_op_policy_updating_enabled") == false;
        if (json const* listeners = member(body, "listeners"); listeners != nullptr && listeners->is_array()) {
            for (json const& item : *listeners) {
                // RabbitMQ 3.8 has the default port for web plugins with TLS, and the right one in their options.
                auto const& tls = object_in(object_in(item, "socket_opts"), "ssl_opts");
                auto const own_port = number(tls, "port");
                if (auto const port = own_port ? own_port : number(item, "port")) {
                    overview.listeners.push_back({text(item, "node"), text(item, "protocol"),
                                                  static_cast<std::uint16_t>(*port), text(item, "ip_address")});
                }
            }
        }
        return overview;
    });
}

Answer<std::vector<Node>> read_nodes(http::Result const& result)
{
    auto answer = named_list_of<Node>(result, node_of);
    if (auto const* const nodes = value_of(answer); nodes != nullptr && nodes->empty()) {
        return unreadable("a list of nodes"); // the one that answers is always there
    }
    return answer;
}

Answer<NodeMemory> read_node_memory(http::Result const& result)
{
    return object_of<NodeMemory>(result, [](json const& body) -> Answer<NodeMemory> {
        json const* const memory = member(body, "memory");
        json const* const total = memory != nullptr ? member(*memory, "total") : nullptr;
        auto const used = total != nullptr ? number(*total, text(*memory, "strategy").c_str()) : std::nullopt;
        if (!used) { // the node is down, or just starting
            return unreadable("a node's memory breakdown");
        }
        NodeMemory node{.total = *used, .stream_coordinator = number(*memory, "stream_queue_coordinator_procs")};
        for (char const* const part :
             {"connection_readers", "connection_writers", "connection_channels", "connection_other"}) {
            if (auto const bytes = number(*memory, part)) {
                node.connections += *bytes;
            }
        }
        return node;
    });
}

Answer<std::vector<Alarm>> read_alarms(http::Result const& result)
{
    constexpr int k_some_alarms = 503;
    if (auto problem = problem_in(result, k_some_alarms)) {
        return *problem;
    }
    auto const& response = std::get<http::Response>(result);
    if (response.status != k_some_alarms) {
        return says_ok(response) ? Answer<std::vector<Alarm>>(std::vector<Alarm>{}) : not_a_health_check();
    }
    json const body = base::parsed_json<json>(response.body);
    json const* list = member(body, "alarms");
    if (list == nullptr || !list->is_array()) {
        return unreadable("a list of alarms");
    }
    std::vector<Alarm> alarms;
    for (json const& item : *list) {
        alarms.push_back({text(item, "node"), text(item, "resource")});
    }
    auto const is_odd = [](Alarm const& alarm) { return alarm.node.empty() || alarm.resource.empty(); };
    if (alarms.empty() || std::any_of(alarms.begin(), alarms.end(), is_odd)) { // it says that there are some
        return unreadable("a list of alarms");
    }
    return alarms;
}

Answer<std::vector<std::string>> read_stopped_vhosts(http::Result const& result)
{
    constexpr int k_some_stopped = 503;
    if (auto problem = problem_in(result, k_some_stopped)) {
        return *problem;
    }
    auto const& response = std::get<http::Response>(result);
    if (response.status != k_some_stopped) {
        return says_ok(response) ? Answer<std::vector<std::string>>(std::vector<std::string>{}) : not_a_health_check();
    }
    auto const stopped = texts(base::parsed_json<json>(response.body), "virtual-hosts");
    bool const some = stopped && !stopped->empty();
    return some ? Answer<std::vector<std::string>>(*stopped) : unreadable("a list of virtual hosts");
}

Answer<Listening> read_listening(http::Result const& result)
{
    constexpr int k_no = 503;
    if (auto problem = problem_in(result, k_no)) {
        return *problem;
    }
    auto const& response = std::get<http::Response>(result);
    if (response.status != k_no) {
        return says_ok(response) ? Answer<Listening>(Listening{}) : not_a_health_check();
    }
    json const body = base::parsed_json<json>(response.body);
    json const* ports = member(body, "ports");
    if (ports == nullptr || !ports->is_array()) {
        return unreadable("a list of ports");
    }
    Listening answer{.listening = false, .ports = {}};
    for (json const& port : *ports) {
        if (port.is_number_unsigned()) {
            answer.ports.push_back(static_cast<std::uint16_t>(port.get<std::uint64_t>()));
        }
    }
    return answer;
}

Answer<std::vector<std::string>> read_names(http::Result const& result)
{
    if (auto problem = problem_in(result)) {
        return *problem;
    }
    json const body = base::parsed_json<json>(std::get<http::Response>(result).body);
    json const* const items = body.is_object() ? member(body, "items") : &body;
    if (items == nullptr || !items->is_array()) {
        return unreadable("a JSON array");
    }
    std::vector<std::string> names;
    std::transform(items->begin(), items->end(), std::back_inserter(names),
                   [](json const& item) { return text(item, "name"); });
    return names;
}

Answer<std::vector<Vhost>> read_vhosts(http::Result const& result)
{
    return named_list_of<Vhost>(result, [](json const& item) {
        Vhost vhost{text(item, "name"), {}};
        if (json const* states = member(item, "cluster_state"); states != nullptr && states->is_object()) {
            for (auto const& [node, state] : states->items()) {
                vhost.states[node] = state.is_string() ? state.get<std::string>() : std::string();
            }
        }
        return vhost;
    });
}

Answer<Queue> read_queue(http::Result const& result)
{
    return object_of<Queue>(result, queue_of);
}

Answer<std::vector<RaftMember>> read_raft(http::Result const& result)
{
    return list_of<RaftMember>(result, [](json const& item) {
        return RaftMember{.node = text(item, "Node Name"),
                          .state = text(item, "Raft State"),
                          .membership = text(item, "Membership"),
                          .last_applied = number(item, "Last Applied"),
                          .commit_index = number(item, "Commit Index")};
    });
}

Answer<std::vector<FeatureFlag>> read_feature_flags(http::Result const& result)
{
    return named_list_of<FeatureFlag>(result, [](json const& item) {
        return FeatureFlag{text(item, "name"), text(item, "state"), text(item, "stability")};
    });
}

Answer<std::vector<Queue>> read_queues(http::Result const& result)
{
    auto answer = named_list_of<Queue>(result, queue_of);
    if (auto* queues = std::get_if<std::vector<Queue>>(&answer)) {
        drop_repeated(*queues);
    }
    return answer;
}

} // namespace rmqha::management
