#include "recover/sides_advice.hpp"

#include "base/shell.hpp"
#include "base/units.hpp"
#include "orchestrator/remedies.hpp"
#include "recover/given_up.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using Queues = std::vector<ReplicaGroup>;

/// Those of `side` that `other` lacks, and those that may hold messages of which `other` has no replica.
Queues queues_at_stake(Side const& side, Side const& other)
{
    auto queues = side.front()->queues.known();
    std::erase_if(queues, [&](ReplicaGroup const& queue) {
        auto const is_same = [&](ReplicaGroup const& one) {
            return one.vhost == queue.vhost && one.name == queue.name;
        };
        auto const has_replica = [&](Node const* node) { return queue.on(node->name) != nullptr; };
        return std::ranges::any_of(other.front()->queues.known(), is_same) &&
               (queue.details.messages == 0U || std::ranges::any_of(other, has_replica));
    });
    return queues;
}

std::vector<std::string> options_for(Side const& side, Wanted const& wanted)
{
    auto const options = wanted.node_options.find(side.front()->name);
    return options == wanted.node_options.end() ? std::vector<std::string>{"--node", "ADDRESS"} : options->second;
}

base::Advice checking(Wanted const& wanted, Side const& side)
{
    return base::advice("The queues of {} could not be listed, and may hold messages that exist nowhere else. Check "
                        "them first, and save what is there with {}:\n  {}\n",
                        fmt::join(names_in(side), ", "), base::command("rmqha queue dump"),
                        base::command("rmqha queue list --all-vhosts {}", options_for(side, wanted)));
}

/// Closes the connections of each node that serves. Empty outside Kubernetes.
orchestrator::Lines closing_all_connections(Facts const& facts)
{
    return facts.orchestrator.set ? close_connections(facts.orchestrator, names_in(facts.serving()))
                                  : orchestrator::Lines{};
}

/// Points the Services at the pod of `to`, and closes the connections of `from`. Empty if `to` has no pod.
orchestrator::Lines moving_clients(Facts const& facts, Side const& from, Node const& to)
{
    if (facts.orchestrator.member(to.name) == nullptr) {
        return {};
    }
    auto lines = send_clients_to(facts.orchestrator, to.name);
    std::ranges::copy(close_connections(facts.orchestrator, names_in(from)), std::back_inserter(lines));
    return lines;
}

/// `options`: those that make a command ask their node.
base::Advice dump_lines(Facts const& facts, Queues const& queues, std::vector<std::string> const& options)
{
    constexpr std::size_t k_most_saved = 20;
    base::Advice text;
    for (std::size_t i = 0; i < std::min(queues.size(), k_most_saved); ++i) {
        text += "\n  " + base::command("rmqha queue dump {} --vhost {} --output saved-{}-{}.dump {name}", options,
                                       queues[i].vhost, facts.stamp, i + 1, queues[i].name);
    }
    return text + (queues.size() > k_most_saved ? "\n  and so on" : "");
}

/// How to save what clients have left on that side. `lines`: those that keep them away from it.
base::Advice saving(Facts const& facts, Wanted const& wanted, Side const& side, Side const& keeper,
                    orchestrator::Lines const& lines)
{
    auto const queues = queues_at_stake(side, keeper);
    if (queues.empty()) {
        return {};
    }
    return base::advice(
        "Clients have used the new cluster of {}: {} there may hold messages that exist nowhere else. Keep clients out "
        "of that cluster, and save the messages:{}{}\nThat cluster may lack your user. If the login is refused, create "
        "it there with {}, set_user_tags and set_permissions.\nGo on only when all messages are saved. After the "
        "recovery, declare any missing queues, and put the messages back: {}\n",
        fmt::join(names_in(side), ", "), base::counted(queues.size(), "queue"), orchestrator::shown(lines),
        dump_lines(facts, queues, options_for(side, wanted)), base::command("rabbitmqctl add_user"),
        base::command("rmqha queue load FILE"));
}

} // namespace

base::Advice advice_to_save(Facts const& facts, Node const& node)
{
    if (!node.serves || (node.queues && node.queues->empty())) {
        return {};
    }
    return base::advice("{} may hold messages that exist nowhere else. Before you stop it, keep clients away from it, "
                        "and save each queue from its address:{}\n",
                        node.name,
                        dump_lines(facts, node.queues ? *node.queues : Queues{{.vhost = "VHOST", .name = "QUEUE"}},
                                   options_for({&node}, {})));
}

base::Advice before_joining(Facts const& facts, Wanted const& wanted, Side const& side, Side const& keeper)
{
    return saving(facts, wanted, side, keeper, moving_clients(facts, side, *keeper.front()));
}

base::Advice before_giving_up(Facts const& facts, Wanted const& wanted, std::vector<Side> const& sides,
                              Side const& keeper)
{
    base::Advice text =
        fmt::format("Keep clients away from all nodes, including {}: what they publish there can end up in the "
                    "new cluster. If any are still connected, stop them and run this command again.\n",
                    fmt::join(names_in(keeper), ", "));
    for (auto const& side : sides) {
        if (side != keeper) {
            text += side.front()->queues ? saving(facts, wanted, side, keeper, closing_all_connections(facts))
                                         : checking(wanted, side);
        }
    }
    return text;
}

Stuck without_emptied(Facts const& facts, std::vector<std::string> const& emptied, std::string const& reason,
                      base::Advice const& before, std::vector<std::string> const& lost)
{
    auto gone = emptied;
    std::ranges::copy_if(lost, std::back_inserter(gone), [&](auto const& name) { return !contains(emptied, name); });
    if (without(facts, gone).nodes.empty()) { // the data is on a node that was called lost
        gone = emptied;
    }
    std::vector<std::string> survivors;
    std::ranges::transform(without(facts, gone).nodes, std::back_inserter(survivors), &Node::name);
    Stuck stuck{emptied.front(),
                fmt::format("{}{}. The cluster's data is only on {}", reason,
                            emptied.size() > 1 ? fmt::format("; the same goes for {}",
                                                             fmt::join(emptied.begin() + 1, emptied.end(), ", "))
                                               : "",
                            fmt::join(survivors, ", ")),
                before + fmt::format("Do not reset {}. ", fmt::join(survivors, " or "))};
    if (auto lines = facts.orchestrator.set ? keep_clients_away(facts.orchestrator) : orchestrator::Lines{};
        !lines.empty()) {
        std::ranges::copy(closing_all_connections(facts), std::back_inserter(lines));
        stuck.remedy =
            base::advice("Do not reset {}. First keep clients away from all pods. Whichever pod they connect to, their "
                         "messages can end up on the empty ones:{}\nThen, for the next steps: {}",
                         fmt::join(survivors, " or "), orchestrator::shown(lines),
                         base::command("rmqha failover recover --cluster"));
        return stuck;
    }
    auto const rescue = base::command("rmqha failover recover --lost {}", gone);
    if (auto lines = facts.orchestrator.set ? keep_only(facts.orchestrator, survivors) : orchestrator::Lines{};
        !lines.empty()) {
        stuck.remedy +=
            facts.orchestrator.set->deletes_claims && std::ssize(survivors) < facts.orchestrator.set->replicas
                ? "Scaling down would delete claims, so this sets whenScaled to Retain; set it back when all is over. "
                : "";
        stuck.remedy += "Remove the other pods, and go on without them:" + orchestrator::shown(lines) + "\n  " + rescue;
    } else {
        stuck.remedy += base::advice("Stop {}, and go on without {}: {}", fmt::join(gone, " and "),
                                     gone.size() > 1 ? "them" : "it", rescue);
    }
    stuck.remedy += "\nThen bring them back empty: " + base::command("rmqha failover recover --cluster");
    return stuck;
}

Stuck without_absent(Facts const& facts, std::vector<std::string> const& emptied,
                     std::vector<std::string> const& absent, base::Advice const& before)
{
    std::string first;
    for (auto const& name : absent) {
        auto const& why = facts.node(name).unreached;
        first += fmt::format("{}: {}\n", name, why.empty() ? "not running" : why);
    }
    auto running = emptied;
    std::erase_if(running, [&facts](std::string const& name) {
        return classify(facts, facts.node(name)).process == Process::stopped;
    });
    auto const names = fmt::format("{}", fmt::join(absent, " and "));
    return {emptied.front(),
            fmt::format("has lost its data, and without {} the cluster has no majority that it could join", names),
            base::advice("{}Bring back {} first, and try again. Otherwise, messages that have no other replica are "
                         "lost.\nIf that is not possible:\n{}{}Give up these nodes: {}\nThen bring them back empty: {}",
                         first, names, before,
                         running.empty() ? "" : fmt::format("Stop {}.\n", fmt::join(running, " and ")),
                         base::command("rmqha failover recover --lost {} {}", emptied, absent),
                         base::command("rmqha failover recover --cluster"))};
}

} // namespace rmqha::recover
