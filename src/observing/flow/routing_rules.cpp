#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/diagnosis.hpp"
#include "flow/links.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::flow {

namespace {

constexpr std::uint64_t k_least_unroutable = 5; ///< within the sampled time

/// The exchanges of a vhost that get messages and pass on fewer than they get. Some topics are meant to have no
/// subscriber for some keys; one that passes on nothing is a dead end.
struct LeakingExchanges {
    std::vector<std::string> dead_ends;
    std::vector<std::string> others;
    bool all_allowed = false; ///< there are some, and may_drop is set for each
    bool has_delayed = false; ///< a delayed exchange gets messages, which the broker counts as unroutable
};

LeakingExchanges leaking_exchanges(std::string const& vhost, Evidence const& evidence)
{
    LeakingExchanges leaking;
    bool allowed = false;
    for (auto const& exchange : evidence.facts.exchanges) {
        auto const& name = exchange.definition.name;
        if (exchange.vhost == vhost && is_delayed(exchange.definition)) {
            leaking.has_delayed = leaking.has_delayed || exchange.received.recent > 0;
            continue;
        }
        if (exchange.vhost != vhost || exchange.received.rate == 0 ||
            (exchange.routed.rate > 0 && exchange.received.recent < exchange.routed.recent + k_least_unroutable)) {
            continue;
        }
        if (evidence.thresholds.of(vhost, name).may_drop == true) {
            allowed = true;
        } else {
            (exchange.routed.rate == 0 ? leaking.dead_ends : leaking.others).push_back(name);
        }
    }
    leaking.all_allowed = allowed && leaking.dead_ends.empty() && leaking.others.empty();
    return leaking;
}

/// The counters of a channel are sampled at slightly different moments.
bool drops_everything(Traffic const& traffic)
{
    constexpr double k_nearly_all = 0.9;
    return traffic.unroutable.rate >= k_nearly_all * traffic.published.rate;
}

std::optional<Problem> unroutable(Channel const& channel, Evidence const& evidence)
{
    auto const& dropped = channel.traffic.unroutable;
    if (dropped.rate == 0 || dropped.recent < k_least_unroutable || may_send_replies(channel, evidence)) {
        return std::nullopt;
    }
    auto const leaking = leaking_exchanges(channel.vhost, evidence);
    if (leaking.has_delayed && leaking.dead_ends.empty()) {
        return std::nullopt;
    }
    bool const all = drops_everything(channel.traffic);
    // Its drops must be enough to be those of a dead end: another publisher may be the one that uses it.
    bool const alone = std::ranges::count_if(evidence.facts.channels, [&](auto const& other) {
                           return other.second.vhost == channel.vhost && other.second.traffic.unroutable.rate > 0;
                       }) == 1;
    if (leaking.all_allowed || (!all && (leaking.dead_ends.empty() || !alone))) {
        return std::nullopt;
    }
    auto exchanges = leaking.dead_ends;
    if (all) {
        exchanges.insert(exchanges.end(), leaking.others.begin(), leaking.others.end());
    }
    constexpr std::size_t k_most_exchanges = 3;
    exchanges.resize(std::min(exchanges.size(), k_most_exchanges));
    for (auto& name : exchanges) {
        name = name.empty() ? "the default exchange" : fmt::format(R"(exchange "{}")", name);
    }

    auto const known = evidence.facts.connections.find(channel.connection);
    auto const connection =
        known != evidence.facts.connections.end() ? known->second : Connection{.name = channel.connection};
    auto const link = link_of(connection);
    auto const where = exchanges.empty() ? "its exchange" : fmt::format("{}", fmt::join(exchanges, " or "));
    return Problem{
        .code = k_messages_unroutable,
        .critical = link.has_value(), // it takes them out of a queue
        .subject = fmt::format(R"({} in vhost "{}")", exchanges.size() == 1 ? where : "exchanges", channel.vhost),
        .evidence =
            fmt::format("{} from {} are dropped, {}: {} routes them to no queue", all ? "all messages" : "messages",
                        link && link->kind == Link::Kind::shovel ? fmt::format(R"(shovel "{}")", link->name)
                                                                 : connection_text(connection),
                        rate_text(dropped.rate), where),
        .remedy = "restore the missing binding or queue, or correct the routing key: " +
                  base::command("rmqha setup list bindings --vhost {}", channel.vhost),
        .connections = {channel.connection},
        .vhost = channel.vhost};
}

} // namespace

bool may_delay_messages(Channel const& channel, Evidence const& evidence)
{
    return leaking_exchanges(channel.vhost, evidence).has_delayed;
}

bool may_send_replies(Channel const& channel, Evidence const& evidence)
{
    if (!evidence.facts.counts_replies_as_dropped || channel.traffic.unroutable.rate == 0) {
        return false;
    }
    auto const leaking = leaking_exchanges(channel.vhost, evidence);
    if (leaking.has_delayed && leaking.dead_ends.empty() && leaking.others.empty()) {
        return false;
    }
    auto const serves = [&](auto const& other) {
        return other.second.connection == channel.connection &&
               (other.second.traffic.delivered + other.second.traffic.auto_acknowledged).recent > 0;
    };
    auto const is_default = [](std::string const& name) { return name.empty(); };
    return std::ranges::all_of(leaking.dead_ends, is_default) && std::ranges::all_of(leaking.others, is_default) &&
           std::ranges::any_of(evidence.facts.channels, serves);
}

void add_routing_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    std::map<std::string, std::pair<Problem, std::size_t>> by_exchange; // with the number of further publishers
    for (auto const& [name, channel] : evidence.facts.channels) {
        if (auto problem = unroutable(channel, evidence)) {
            auto const [known, is_new] = by_exchange.try_emplace(problem->subject, *problem, 0);
            known->second.first.critical = known->second.first.critical || problem->critical;
            known->second.second += is_new ? 0 : 1;
        }
    }
    for (auto& [subject, found] : by_exchange) {
        auto& [problem, more] = found;
        if (more > 0) {
            problem.evidence += fmt::format("; the same for {}", base::counted(more, "more channel"));
        }
        out.push_back(std::move(problem));
    }
}

} // namespace rmqha::flow
