#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/scripted_server.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <map>
#include <mutex>

using namespace rmqha;
using Catch::Contains;
using nlohmann::json;

namespace {

/// The management API of rabbit@r2, one of three nodes, with queues that a test breaks as no real broker does on
/// demand.
class TroubledBroker {
public:
    struct Reply {
        int status = 200; ///< 0: the connection is closed without an answer
        std::string body{};
    };
    /// How it answers a POST or DELETE, given as "DELETE /api/queues/%2F/orders". No other request is read meanwhile.
    using Change = std::function<Reply(std::string const& request)>;

    explicit TroubledBroker(Change change) : m_change(std::move(change)) {}

    base::Finished rmqha(std::vector<std::string> arguments) const
    {
        for (std::string const host : {"127.0.0.1", "localhost"}) { // two ways to it, to be taken for two nodes
            arguments.insert(arguments.end(), {"--node", config::to_text({.host = host,
                                                                          .port = test::refusing_port(),
                                                                          .management_port = m_server.port(),
                                                                          .prometheus_port = test::refusing_port(),
                                                                          .name = {}})});
        }
        arguments.insert(arguments.end(), {"--user", "ops", "--vhost", "/"});
        return test::run_rmqha(arguments, {"RMQHA_PASSWORD=secret"});
    }

    std::map<std::string, json> queues;                                                               ///< by name
    std::map<std::string, bool> nodes{{"rabbit@r1", true}, {"rabbit@r2", true}, {"rabbit@r3", true}}; ///< which run

private:
    Reply reply_to(std::string const& request)
    {
        std::scoped_lock const lock(m_mutex);
        if (!request.starts_with("GET ")) {
            return m_change(request);
        }
        auto const path = request.substr(4, request.find('?') - 4);
        if (path == "/api/whoami") {
            return {.body = R"({"name":"ops","tags":["administrator"]})"};
        }
        if (path == "/api/overview") {
            return {.body = R"({"node":"rabbit@r2","rabbitmq_version":"3.13.7","cluster_name":"troubled"})"};
        }
        json list = json::array();
        if (path == "/api/nodes") {
            for (auto const& [name, running] : nodes) {
                list.push_back({{"name", name}, {"running", running}});
            }
        } else if (path == "/api/queues" || path == "/api/queues/%2F") {
            for (auto const& [name, queue] : queues) {
                list.push_back(queue);
            }
        } else if (auto const queue = queues.find(path.substr(path.rfind('/') + 1)); queue != queues.end()) {
            return {.body = queue->second.dump()};
        } else if (!path.ends_with("/%2F")) { // the vhost has no policies, exchanges and bindings
            return {.status = 404};
        }
        return {.body = list.dump()};
    }

    void answer(test::Peer& peer)
    {
        auto const request = peer.read_until("\r\n\r\n");
        auto const reply = reply_to(request.substr(0, request.find(" HTTP/")));
        if (reply.status != 0) {
            peer.send(fmt::format("HTTP/1.1 {} X\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}", reply.status,
                                  reply.body.size(), reply.body));
        }
    }

    Change const m_change;
    std::mutex m_mutex;
    test::ScriptedServer const m_server{[this](test::Peer& peer) { answer(peer); }};
};

json classic(std::string const& name)
{
    return {{"vhost", "/"}, {"name", name}, {"type", "classic"}, {"arguments", json::object()}, {"node", "rabbit@r1"}, {"state", "running"}};
}

json quorum(std::string const& name, std::vector<std::string> const& members)
{
    return {{"vhost", "/"},       {"name", name},      {"type", "quorum"},  {"leader", "rabbit@r2"},
            {"members", members}, {"online", members}, {"state", "running"}};
}

} // namespace

TEST_CASE("a queue is purged or deleted once, also when no answer comes, and the next one all the same", "[live][once]")
{
    std::string const verb = GENERATE("purge", "delete");
    std::vector<std::string> asked;
    TroubledBroker broker([&](std::string const& request) -> TroubledBroker::Reply {
        asked.push_back(request);
        return {.status = asked.size() == 1 ? 0 : 204};
    });
    broker.queues = {{"a", classic("a")}, {"b", classic("b")}};
    auto const done = broker.rmqha({"queue", verb, "a", "b", "--yes"});
    INFO(done.output << done.errors);
    CHECK(done.status == 3);
    CHECK_THAT(done.errors, Contains(fmt::format("queue \"a\" in vhost \"/\": not known whether it was {}d", verb)));
    CHECK_THAT(done.output, Contains("queue \"b\""));
    std::string const end = verb == "purge" ? "/contents" : "";
    CHECK(asked == std::vector<std::string>{"DELETE /api/queues/%2F/a" + end, "DELETE /api/queues/%2F/b" + end});
    asked.clear();
    CHECK(broker.rmqha({"queue", verb, "a", "--yes"}).status == 69);
}

TEST_CASE("a queue whose node goes down before it is deleted is not called deleted", "[live][once]")
{
    TroubledBroker broker([&](std::string const& /*request*/) -> TroubledBroker::Reply {
        broker.nodes["rabbit@r1"] = false;
        return {.status = 404}; // as RabbitMQ 3.8 and 3.10
    });
    broker.queues = {{"orders", classic("orders")}};
    CHECK_THAT(broker.rmqha({"queue", "delete", "orders"}).errors,
               Contains("delete queue \"orders\" in vhost \"/\" with an unknown number of messages: cannot ask for confirmation"));
    auto const refused = broker.rmqha({"queue", "delete", "orders", "--yes"});
    CHECK(refused.status == 65);
    CHECK_THAT(refused.errors, Contains("not deleted: its node rabbit@r1 is down"));
}

TEST_CASE("a queue that cannot be repaired does not keep the others from it", "[live][once]")
{
    TroubledBroker broker([&](std::string const& request) -> TroubledBroker::Reply {
        if (request.find("/a/") != std::string::npos) {
            return {.status = 503, .body = R"({"error":"service_unavailable","reason":"timeout"})"};
        }
        broker.queues["b"] = quorum("b", {"rabbit@r1", "rabbit@r2"});
        return {.status = 204};
    });
    broker.queues = {{"a", quorum("a", {"rabbit@r2"})}, {"b", quorum("b", {"rabbit@r2"})}};
    auto const repaired = broker.rmqha({"queue", "repair", "--all", "--target", "2", "--yes"});
    INFO(repaired.output << repaired.errors);
    CHECK(repaired.status == 3);
    CHECK_THAT(repaired.errors, Contains("queue \"a\" in vhost \"/\": ") && Contains("answered: timeout"));
    CHECK_THAT(repaired.output, Contains("queue \"b\" in vhost \"/\": repaired"));
}
