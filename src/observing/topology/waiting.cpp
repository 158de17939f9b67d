#include "topology/waiting.hpp"

#include "base/units.hpp"
#include "output/console.hpp"
#include "topology/collect.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::topology {
namespace {

constexpr base::milliseconds k_waiting_time = std::chrono::seconds(10);

bool cuts_way(Difference const& one)
{
    return one.impact == Impact::loss && one.object.kind == Kind::queue &&
           (one.key == "dead-letters" || one.key == "dead-letter-exchange");
}

/// These queues, and those whose messages will pass through them.
std::set<std::string> with_sources(Model const& model, std::set<std::string> queues)
{
    std::erase_if(queues, [&](std::string const& name) { return model.queue(name) == nullptr; });
    auto passed = queues;
    std::erase_if(passed, [&](std::string const& name) { return !model.behavior(*model.queue(name)).message_ttl; });
    queues.merge(DeadLetterSources(model).before(passed));
    return queues;
}

/// Those of these exchanges that are not known to be empty.
std::vector<Waiting> count_delayed(Counter& counter, std::string const& vhost, std::set<std::string> const& exchanges)
{
    std::vector<Waiting> waiting;
    auto const counts = exchanges.empty() ? std::nullopt : counter.count_delayed(vhost);
    for (auto const& name : exchanges) {
        Count messages;
        if (counts) {
            auto const found = std::ranges::find(*counts, name, &DelayedMessages::exchange);
            messages = found == counts->end() ? Count{0U, true} : found->total();
        }
        if (!messages.is_zero()) {
            waiting.push_back({vhost, name, messages, true});
        }
    }
    return waiting;
}

/// Those of these queues that are not known to be without such messages. In a queue that has consumers and no TTL,
/// messages wait for the consumers.
std::vector<Waiting> count_waiting(Counter& counter, Model const& model, std::set<std::string> const& queues)
{
    if (queues.empty()) {
        return {};
    }
    auto const& vhost = model.topology().vhost;
    auto const counts = counter.count_all(vhost, {.wait = CountOptions::Wait::for_exact, .needed = &QueueCount::purged},
                                          [&](std::string const& name) { return queues.contains(name); });
    std::vector<Waiting> waiting;
    for (auto const& name : queues) {
        if (!counts) {
            waiting.push_back({vhost, name});
        } else if (auto const found = counts->find(name);
                   found != counts->end() && !found->second.purged.is_zero() &&
                   (model.behavior(*model.queue(name)).message_ttl || !(counter.count(vhost, name).consumers > 0U))) {
            waiting.push_back({vhost, name, found->second.purged});
        }
    }
    return waiting;
}

} // namespace

std::vector<Waiting> still_to_arrive(Counter& counter, Model const& model, std::set<std::string> const& queues)
{
    auto const sources = DeadLetterSources(model).before(queues);
    auto targets = sources;
    targets.insert(queues.begin(), queues.end());
    auto waiting = count_delayed(counter, model.topology().vhost, delayed_exchanges_before(model, targets));
    std::ranges::move(count_waiting(counter, model, sources), std::back_inserter(waiting));
    return waiting;
}

std::vector<Waiting> messages_hit(session::Session& session, std::vector<Difference> const& differences)
{
    std::map<std::string, std::set<std::string>> cut_off; // by vhost
    std::map<std::string, std::set<Object>> rerouted;
    for (auto const& one : differences) {
        if (cuts_way(one)) {
            cut_off[one.vhost].insert(one.object.name);
        } else if (one.object.kind == Kind::exchange && one.key == "route") {
            cut_off[one.vhost];
            rerouted[one.vhost].insert(one.object);
        }
    }
    std::vector<Waiting> hit;
    for (auto const& [vhost, queues] : cut_off) {
        try {
            session::Management api(session, k_waiting_time);
            api.limit(session, k_waiting_time);
            Model const model(get_topology(api, vhost));
            Counter counter(session, k_waiting_time);
            std::ranges::move(count_delayed(counter, vhost, delayed_exchanges_before(model, rerouted[vhost])),
                              std::back_inserter(hit));
            std::ranges::move(count_waiting(counter, model, with_sources(model, queues)), std::back_inserter(hit));
        } catch (base::Error const& error) {
            session.console.detail(error.what());
            for (auto const& name : queues) {
                hit.push_back({vhost, name});
            }
        }
    }
    return hit;
}

std::string waiting_text(std::vector<Waiting> const& waiting)
{
    constexpr std::size_t k_most_named = 3;
    std::vector<std::string> parts;
    for (auto const& one : std::span(waiting).first(std::min(waiting.size(), k_most_named))) {
        auto const number = one.messages.lower_bound();
        if (one.is_exchange) { // it does not tell their keys
            parts.push_back(fmt::format(R"({}{} of exchange "{}")", one.messages.exact ? "up to " : "",
                                        delayed_text(one.messages), one.queue));
            continue;
        }
        parts.push_back(fmt::format(R"({} of queue "{}")",
                                    number > 0 ? base::counted(number, "message") : "an unknown number of messages",
                                    one.queue));
    }
    if (waiting.size() > k_most_named) {
        parts.push_back("those of " + base::counted(waiting.size() - k_most_named, "more queue"));
    }
    return fmt::format("{}", fmt::join(parts, ", "));
}

} // namespace rmqha::topology
