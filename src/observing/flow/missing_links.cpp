#include "flow/missing_links.hpp"

#include "base/broker_tool.hpp"
#include "flow/answers.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::flow {
namespace {

void add_outranked_links(Facts& facts, Behaviors& behaviors)
{
    std::map<std::string, std::vector<topology::Exchange>> exchanges; // by vhost
    for (auto const& one : facts.exchanges) {
        exchanges[one.vhost].push_back(one.definition);
    }
    for (auto const& vhost : behaviors.federated_vhosts()) {
        for (auto const& one : outranked_federations(behaviors.in(vhost), exchanges[vhost])) {
            auto const feeds_queue = [&](Link const& link) { // the policy may be meant for queues
                return link.vhost == vhost && link.federated && link.federated->kind == topology::Kind::queue;
            };
            if (std::ranges::none_of(facts.links, feeds_queue)) {
                facts.links.push_back(
                    {.kind = Link::Kind::federation,
                     .vhost = vhost,
                     .name = one.upstream,
                     .state = Link::State::missing,
                     .error = fmt::format(R"(policy "{}" is outranked by "{}")", one.policy, one.winner),
                     .federated = topology::Object{topology::Kind::exchange, one.exchange}});
            }
        }
    }
}

} // namespace

void add_missing_links(Facts& facts, Cluster const& cluster, Behaviors& behaviors)
{
    std::set<std::pair<std::string, topology::Object>> linked;
    for (auto const& link : facts.links) {
        if (link.federated) {
            linked.emplace(link.vhost, *link.federated);
        }
    }
    auto const expect = [&](std::string const& vhost, topology::Object const& object, auto const& behavior) {
        if (behavior.federation && !linked.contains({vhost, object})) {
            facts.links.push_back({.kind = Link::Kind::federation,
                                   .vhost = vhost,
                                   .name = *behavior.federation,
                                   .state = Link::State::missing,
                                   .federated = object});
        }
    };
    auto const& federated = behaviors.federated_vhosts();
    for (auto const& [vhost, exchange, received, routed] : facts.exchanges) {
        if (federated.contains(vhost) && !exchange.name.empty() && !exchange.internal) {
            expect(vhost, {topology::Kind::exchange, exchange.name}, behaviors.in(vhost).behavior(exchange));
        }
    }
    add_outranked_links(facts, behaviors);
    for (auto const* const queue : cluster.queues) {
        // One that is down or just declared has no length, and no link either.
        if (federated.contains(queue->vhost) && queue->messages && !queue->exclusive && queue->type != "stream" &&
            !queue->arguments.contains("x-internal-purpose")) {
            expect(queue->vhost, {topology::Kind::queue, queue->name}, behaviors.queue_of(*queue).behavior);
        }
    }
}

std::optional<Gap> leave_out_hidden_links(Facts& facts, Cluster const& cluster, Ask const& ask)
{
    auto const is_missing = [](Link const& link) { return link.state == Link::State::missing && link.error.empty(); };
    if (!facts.has_shovel_definitions || cluster.user.empty() || std::ranges::none_of(facts.links, is_missing)) {
        return std::nullopt;
    }
    auto const answer = read_permitted_vhosts(ask({permissions_path(cluster.user)}).front());
    std::set<std::string> hidden;
    std::erase_if(facts.links, [&](Link const& link) {
        bool const is_hidden =
            is_missing(link) && value_of(answer) != nullptr && std::ranges::count(*value_of(answer), link.vhost) == 0;
        if (is_hidden) {
            hidden.insert(link.vhost);
        }
        return is_hidden;
    });
    if (hidden.empty()) {
        return std::nullopt;
    }
    return Gap{
        Gap::Kind::unsupported, codes::Fact::links,
        fmt::format(R"(state of the links in vhost "{}" not known: this user has no permission there)",
                    fmt::join(hidden, R"(", ")")),
        base::tool_line({"rabbitmqctl", "set_permissions", "-p", *hidden.begin()}, {cluster.user, "^$", "^$", "^$"})};
}

} // namespace rmqha::flow
