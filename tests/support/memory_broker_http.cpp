#include "support/memory_broker.hpp"

#include <algorithm>
#include <sstream>

namespace rmqha::test {

namespace {

using nlohmann::json;
using Segments = std::vector<std::string>;

constexpr auto* k_node = "rabbit@memory";

json totals_of(MemoryQueue const& queue)
{
    auto const unacknowledged = queue.held.size() + queue.unacknowledged;
    auto const total = queue.ready.size() + unacknowledged + queue.withheld.size();
    return {{"messages", total},
            {"messages_ready", queue.type == "stream" ? total : queue.ready.size()},
            {"messages_unacknowledged", unacknowledged}};
}

http::Response reply(int status, json const& body)
{
    return {.status = status, .body = body.is_null() ? "" : body.dump()};
}

http::Response not_found()
{
    return reply(404, {{"error", "not_found"}, {"reason", "Not Found"}});
}

/// Applies `change` to an object, or to each object of a list.
template <typename Change>
void for_objects(json& body, Change const& change)
{
    if (body.is_object()) {
        change(body);
    } else if (body.is_array()) {
        std::for_each(body.begin(), body.end(), change);
    }
}

/// One request to the management API.
class Call {
public:
    Call(MemoryBroker& broker, http::Request const& request, std::string const& target)
        : m_broker(broker), m_request(request), m_query(target.substr(std::min(target.find('?'), target.size())))
    {
        std::istringstream path(target.substr(1, target.find('?') - 1));
        for (std::string segment; std::getline(path, segment, '/');) {
            m_path.push_back(segment);
        }
    }

    http::Response answer()
    {
        if (m_path.size() < 2 || m_path[0] != "api") {
            return not_found();
        }
        if (m_request.method != "GET") {
            return write();
        }
        auto body = read();
        if (auto const at = m_query.find("columns="); at != std::string::npos) {
            auto const columns = m_query.substr(m_query.find('=', at) + 1);
            auto const wanted = "," + columns.substr(0, columns.find('&')) + ",";
            for_objects(body, [&](json& item) {
                std::erase_if(item.get_ref<json::object_t&>(),
                              [&](auto const& one) { return !wanted.contains("," + one.first + ","); });
            });
        }
        return body.is_null() ? not_found() : reply(200, body);
    }

private:
    bool has(char const* parameter) const { return m_query.contains(parameter); }

    json queue_json(std::string const& name) const
    {
        auto const& queue = m_broker.queues.at(name);
        json item{{"name", name},         {"vhost", "/"},
                  {"type", queue.type},   {"durable", true},
                  {"auto_delete", false}, {"arguments", queue.arguments},
                  {"node", k_node},       {"exclusive", name.contains(".lock.")},
                  {"state", "running"}};
        if (queue.type == "quorum") {
            item.update({{"leader", k_node}, {"members", json::array({k_node})}, {"online", json::array({k_node})}});
        }
        if (has("enable_queue_totals") && queue.type != "stream") {
            item.update(queue.type == "classic" ? totals_of(queue) : queue.last_tick);
        } else if (!has("disable_stats")) {
            item.update(queue.last_tick);
            item.update({{"consumers", queue.consumers}, {"message_bytes_ready", queue.last_tick["messages_ready"]}});
        }
        return item;
    }

    json queues_json() const
    {
        auto list = json::array();
        for (auto const& entry : m_broker.queues) {
            list.push_back(queue_json(entry.first));
        }
        return list;
    }

    /// Of one queue, or of all.
    json bindings_json(std::string const& only = {}) const
    {
        auto list = json::array();
        for (auto const& [exchange, queue, key] : m_broker.bindings) {
            if (only.empty() || only == queue) {
                list.push_back({{"source", exchange},
                                {"vhost", "/"},
                                {"destination", queue},
                                {"destination_type", "queue"},
                                {"routing_key", key},
                                {"arguments", json::object()},
                                {"properties_key", key.empty() ? "~" : key}});
            }
        }
        return list;
    }

    json exchanges_json() const
    {
        auto list = json::array();
        for (auto const& [name, type] : m_broker.exchanges) {
            list.push_back({{"name", name},
                            {"vhost", "/"},
                            {"type", type},
                            {"durable", true},
                            {"auto_delete", false},
                            {"internal", false},
                            {"arguments", json::object()}});
        }
        return list;
    }

    json definitions_json() const
    {
        auto queues = json::array();
        for (auto const& [name, queue] : m_broker.queues) {
            queues.push_back({{"name", name},
                              {"vhost", "/"},
                              {"durable", true},
                              {"auto_delete", false},
                              {"arguments", queue.arguments}});
        }
        return {
            {"rabbitmq_version", m_broker.version},
            {"vhosts", json::array({{{"name", "/"}}})},
            {"permissions",
             json::array({{{"user", "guest"}, {"vhost", "/"}, {"configure", ".*"}, {"write", ".*"}, {"read", ".*"}}})},
            {"users", json::array()},
            {"parameters", json::array()},
            {"policies", json::array()},
            {"exchanges", json::array()},
            {"bindings", json::array()},
            {"queues", queues}};
    }

    /// Null if there is no such thing.
    json read() const
    {
        auto const& kind = m_path[1];
        if (kind == "queues" && m_path.size() > 3) {
            return !m_broker.queues.contains(m_path[3]) ? json()
                   : m_path.size() > 4                  ? bindings_json(m_path[3])
                                                        : queue_json(m_path[3]);
        }
        if (m_path.size() > 2 && (kind == "vhosts" || kind == "exchanges" || kind == "global-parameters") &&
            (m_path.size() > 3) == (kind == "exchanges")) {
            return {{"name", m_path.back()}, {"value", "id"}};
        }
        if (kind == "whoami") {
            return {{"name", "guest"}, {"tags", json::array({"administrator"})}};
        }
        if (kind == "overview") {
            return {{"node", k_node}, {"rabbitmq_version", m_broker.version}, {"rates_mode", "basic"}};
        }
        if (kind == "nodes") {
            return json::array({{{"name", k_node}, {"running", true}, {"partitions", json::array()}}});
        }
        if (kind == "vhosts" && m_path.size() == 2) {
            return json::array({{{"name", "/"}}});
        }
        return kind == "health"        ? json{{"status", "ok"}}
               : kind == "queues"      ? queues_json()
               : kind == "exchanges"   ? exchanges_json()
               : kind == "bindings"    ? bindings_json()
               : kind == "policies"    ? m_broker.policies
               : kind == "definitions" ? definitions_json()
                                       : json::array();
    }

    http::Response write()
    {
        if (m_path[1] == "policies") {
            return write_policy(m_path.at(3));
        }
        auto const found = m_path[1] == "queues" ? m_broker.queues.find(m_path.at(3)) : m_broker.queues.end();
        if (found == m_broker.queues.end() || m_request.method != "DELETE") {
            return not_found();
        }
        auto& queue = found->second;
        if (m_path.size() > 4) {
            queue.ready.clear();
            queue.withheld.clear();
        } else if (has("if-empty=true") && !queue.ready.empty()) {
            return reply(400, {{"error", "bad_request"}, {"reason", "queue not empty"}});
        } else {
            std::erase_if(m_broker.bindings, [&](auto const& one) { return one.queue == found->first; });
            m_broker.queues.erase(found);
        }
        return reply(204, {});
    }

    http::Response write_policy(std::string const& name)
    {
        std::erase_if(m_broker.policies.get_ref<json::array_t&>(),
                      [&](json const& one) { return one["name"] == name; });
        if (m_request.method == "PUT") {
            auto policy = json::parse(m_request.body);
            policy.update({{"name", name}, {"vhost", "/"}});
            m_broker.policies.push_back(policy);
        }
        for (auto& [queue_name, queue] : m_broker.queues) {
            for (auto const* const key : {"max-length", "max-length-bytes", "max-age", "expires"}) {
                if (!m_broker.setting(queue_name, key).is_null()) { // the tests' limits are that low
                    queue.ready.clear();
                }
            }
        }
        return reply(204, {});
    }

    MemoryBroker& m_broker;
    http::Request const& m_request;
    std::string const m_query;
    Segments m_path;
};

class MemoryTransport final : public http::Transport {
public:
    explicit MemoryTransport(MemoryBroker& broker) : m_broker(broker) {}

    std::vector<http::Result> perform(std::vector<http::Request> const& requests, base::TimePoint deadline,
                                      base::Stop const& stop) override
    {
        std::vector<http::Result> results;
        results.reserve(requests.size());
        for (auto const& request : requests) {
            results.push_back(answer(request, deadline, stop));
        }
        return results;
    }

private:
    http::Result answer(http::Request const& request, base::TimePoint deadline, base::Stop const& stop)
    {
        using Kind = Mishap::Kind;
        std::scoped_lock const lock(m_broker.mutex);
        auto const target = request.url.substr(request.url.find('/', request.url.find("//") + 2));
        auto const mishap = m_broker.begin_request(request.method + " " + target);
        if (mishap && mishap->kind == Kind::silence) {
            m_broker.clock.sleep_until(deadline, stop);
            return http::Fault{http::FaultKind::timed_out, "no answer"};
        }
        if (mishap && mishap->kind < Kind::silence) {
            return mishap->kind == Kind::error     ? reply(500, {})
                   : mishap->kind == Kind::refusal ? reply(401, {{"error", "not_authorised"}})
                                                   : not_found();
        }
        auto response = Call(m_broker, request, target).answer();
        if (mishap && mishap->kind == Kind::lost_answer) {
            return http::Fault{http::FaultKind::lost, "reset"};
        }
        if (response.status == 200) {
            auto body = json::parse(response.body);
            for_objects(body, [&](json& item) {
                item.erase(mishap ? mishap->field : "");
                for (auto const& field : item.items()) {
                    m_broker.requests.back().fields.insert(field.key());
                }
            });
            response.body = body.dump();
        }
        return response;
    }

    MemoryBroker& m_broker;
};

} // namespace

std::unique_ptr<http::Transport> MemoryBroker::make_transport()
{
    return std::make_unique<MemoryTransport>(*this);
}

void MemoryBroker::catch_up()
{
    constexpr auto k_tick = std::chrono::seconds(5);
    if (auto const now = clock.now(); now >= m_next_tick) {
        m_next_tick = now + k_tick - (now - m_next_tick) % k_tick;
        for (auto& entry : queues) {
            entry.second.last_tick = totals_of(entry.second);
        }
    }
}

std::optional<Mishap> MemoryBroker::begin_request(std::string const& label)
{
    catch_up();
    if (before_request) {
        before_request(label);
    }
    requests.push_back({label});
    if (!mishap || mishap->request >= requests.size()) {
        return std::nullopt;
    }
    bool const is_hit =
        mishap->lasts ? requests[mishap->request].label == label : mishap->request + 1 == requests.size();
    return is_hit ? mishap : std::nullopt;
}

json MemoryBroker::setting(std::string const& queue, std::string const& key) const
{
    auto value = queues.at(queue).arguments.value("x-" + key, json());
    for (auto const& policy : policies) {
        if (value.is_null() && (policy["pattern"] == "^" + queue + "$" || policy["pattern"] == "^(" + queue + ")$")) {
            value = policy["definition"].value(key, json());
        }
    }
    return value;
}

std::multiset<std::string> MemoryBroker::bodies() const
{
    std::multiset<std::string> all;
    auto const add = [&](auto const& messages) {
        for (auto const& message : messages) {
            all.insert(message.body);
        }
    };
    for (auto const& entry : queues) {
        add(entry.second.ready);
        add(entry.second.held);
        add(entry.second.withheld);
    }
    return all;
}

} // namespace rmqha::test
