#include "site/probe.hpp"

#include "base/advice.hpp"
#include "base/random.hpp"
#include "flow/links.hpp"
#include "site/site.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

class ProbeReceiver final : public amqp::Listener {
public:
    void on_delivery(amqp::Delivery&& delivery) override
    {
        if (delivery.routing_key == run) {
            arrivals.emplace(std::move(delivery.body), std::chrono::steady_clock::now());
        }
    }

    std::string run = base::random_name();
    std::map<std::string, base::TimePoint> arrivals;
};

struct VhostProbe {
    std::string vhost;
    std::vector<std::string> queues;
    base::Duration timeout;
};

std::map<std::string, base::Duration> probe_vhost(ProbeRoute const& route, VhostProbe const& wanted)
{
    auto const& clock = route.downstream.session().clock;
    auto const limit = route.downstream.session().deadline(base::milliseconds::max());
    auto const deadline = std::min(limit, clock.now() + std::chrono::seconds(20));
    ProbeReceiver receiver;
    auto const channel = route.downstream.connector(wanted.vhost).connect(deadline).channel;
    auto const inbox = fmt::format("{}.{}", k_probe_exchange, receiver.run);
    channel->listen(&receiver);
    channel->declare_queue({.name = inbox, .durable = false, .exclusive = true}, deadline);
    channel->bind_queue({.source = k_probe_exchange, .destination = inbox}, deadline);
    channel->consume(inbox, {.no_ack = true}, deadline);

    base::TimePoint sent;
    route.upstream.call(wanted.vhost, [&](amqp::Channel& upstream, base::TimePoint until) {
        amqp::Properties const properties{
            .headers = {{k_probe_header, {std::string("yes")}}}, .priority = 0, .expiration = "60000"};
        sent = clock.now();
        for (auto const& queue : wanted.queues) {
            upstream.publish({.exchange = link_exchange(route.source, queue),
                              .routing_key = receiver.run,
                              .properties = properties,
                              .body = queue});
        }
        upstream.declare_exchange({.name = k_probe_exchange, .passive = true},
                                  until); // sends them, and reports a refusal
    });
    for (auto const end = std::min(limit, clock.now() + wanted.timeout);
         receiver.arrivals.size() < wanted.queues.size() && clock.now() < end;) {
        channel->pump({.deadline = end});
    }
    channel->close(clock.now() + std::chrono::seconds(1));
    std::map<std::string, base::Duration> times;
    for (auto const& [queue, time] : receiver.arrivals) {
        times[queue] = time - sent;
    }
    return times;
}

} // namespace

std::optional<std::map<QueueKey, LinkState>> get_links(Site& downstream, Slot source)
{
    auto answer = flow::read_federation_links(downstream.api().get(flow::k_federation_links_path));
    if (auto const* const problem = management::problem_of(answer);
        problem != nullptr && problem->kind == management::Problem::Kind::not_supported) {
        return std::nullopt;
    }
    std::map<QueueKey, LinkState> links;
    auto const prefix = link_exchange(source, "");
    for (auto const& link : downstream.api().value(std::move(answer), downstream.title() + ": federation links")) {
        if (link.name == k_site_name && link.federated && link.federated->name.starts_with(prefix)) {
            if (auto& state = links[{link.vhost, link.federated->name.substr(prefix.size())}]; !state.is_running()) {
                state = {link.status, link.error};
            }
        }
    }
    return links;
}

std::map<QueueKey, base::Duration> probe(ProbeRoute const& route, std::vector<QueueKey> const& queues,
                                         base::Duration timeout)
{
    std::map<std::string, std::vector<std::string>> vhosts;
    for (auto const& [vhost, queue] : queues) {
        vhosts[vhost].push_back(queue);
    }
    std::map<QueueKey, base::Duration> times;
    for (auto const& [vhost, names] : vhosts) {
        auto const arrived = probe_vhost(route, {vhost, names, timeout});
        for (auto const& [queue, time] : arrived) {
            times[{vhost, queue}] = time;
        }
        if (arrived.size() < names.size()) {
            timeout = std::min<base::Duration>(timeout, std::chrono::seconds(2));
        }
    }
    return times;
}

void require_links(ProbeRoute const& route, std::vector<QueueCoverage> const& queues)
{
    constexpr auto k_timeout = std::chrono::seconds(40); // without progress
    auto& session = route.downstream.session();
    std::set<QueueKey> open;
    for (auto const& queue : queues) {
        if (queue.is_covered()) {
            open.emplace(queue.vhost, queue.name);
        }
    }
    for (auto end = session.clock.now() + k_timeout; !open.empty();) {
        auto links = get_links(route.downstream, route.source).value_or(std::map<QueueKey, LinkState>{});
        auto const link_of = [&](QueueKey const& key) { return links[{key.first, link_name(key.second)}]; };
        std::vector<QueueKey> running;
        std::ranges::copy_if(open, std::back_inserter(running), [&](auto& key) { return link_of(key).is_running(); });
        auto const passed = probe(route, running, k_timeout / 2);
        if (std::erase_if(open, [&](QueueKey const& key) { return passed.contains(key); }) > 0) {
            end = session.clock.now() + k_timeout;
        } else if (session.clock.now() < end) {
            pause(session, std::chrono::milliseconds(300));
        } else {
            auto const link = link_of(*open.begin());
            throw base::Error(base::ExitCode::partial,
                              fmt::format("{}: a test message from {} did not reach {}: the link is {}{}{}",
                                          queue_title(open.begin()->first, open.begin()->second),
                                          route.upstream.title(), route.downstream.title(),
                                          link.status == "error" ? "down" : link.status, link.error.empty() ? "" : ": ",
                                          link.error),
                              base::advice("Check that the nodes of each site reach those of the other. If they need "
                                           "other addresses than rmqha, give --active-uri and --standby-uri to `{}`.",
                                           base::command("rmqha site setup")));
        }
    }
}

} // namespace rmqha::site
