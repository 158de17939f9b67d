#include "base/advice.hpp"
#include "logs/cause_rules.hpp"
#include "logs/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

// What parts nodes from each other.
namespace rmqha::logs {
namespace {

using namespace std::chrono_literals;

/// What the nodes told and did because of the separation.
struct Aftermath {
    std::vector<Episode const*> told;
    bool healed = false; ///< by autoheal or a pause
};

Aftermath aftermath_of(Case const& the_case, Separation const& separation)
{
    Aftermath aftermath;
    for (auto const* const episode :
         the_case.of({Kind::partition, Kind::partition_at_start, Kind::partial_partition, Kind::minority_pause,
                      Kind::heal_decision, Kind::heal_restart, Kind::heal_abort})) {
        if (episode->first >= separation.first - 3min && episode->first <= separation.last + 15min) {
            aftermath.told.push_back(episode);
            aftermath.healed =
                aftermath.healed || episode->kind == Kind::heal_restart || episode->kind == Kind::minority_pause;
        }
    }
    return aftermath;
}

std::string sides_text(std::vector<std::vector<std::string>> const& sides)
{
    std::vector<std::string> texts;
    for (auto const& side : sides) {
        texts.push_back(joined(side));
    }
    return fmt::format("{}", fmt::join(texts, " | "));
}

/// Losses that are part of the separation.
std::vector<Loss const*> losses_in(Case const& the_case, Separation const& separation, std::set<Fate> const& fates)
{
    std::vector<Loss const*> found;
    for (auto const& loss : the_case.losses) {
        if (fates.contains(loss.fate) && loss.first >= separation.first - 3min && loss.first <= separation.last) {
            found.push_back(&loss);
        }
    }
    return found;
}

/// The commands that restart these nodes, one after the other.
base::Advice restart_of(std::vector<std::string> const& nodes)
{
    std::vector<base::Advice> commands;
    for (auto const& node : nodes) {
        commands.push_back(base::command("rmqha failover recover {}", node));
    }
    return base::joined(commands, "; ");
}

} // namespace

Causes node_hung(Case const& the_case)
{
    Causes causes;
    for (auto const* const loss : the_case.lost(Fate::hung)) {
        Cause cause{.code = "NODE-HUNG", .certainty = Certainty::probable, .first = loss->first, .last = *loss->woke};
        cause.nodes = {loss->node};
        // Peers give a node up after 45 to 75 s without a tick, by default. A few seconds more would understate that.
        auto const length = *loss->woke < loss->first + 10s ? std::string("about a minute (net_ticktime)")
                                                            : "at least " + span_text(loss->first, *loss->woke);
        cause.summary = fmt::format("{} froze for {}: the other nodes lost contact with it at {}, and it noticed at {}",
                                    loss->node, length, moment_text(loss->first), moment_text(*loss->woke));
        cause.evidence = {loss_text(*loss), fmt::format("{} {}: noticed the loss of {}", moment_text(*loss->woke),
                                                        loss->node, fmt::join(loss->mutual, ", "))};
        for (auto const& separation : the_case.separations) {
            if (separation.hung.contains(loss->node) && separation.confirmed) {
                for (auto const* const told : aftermath_of(the_case, separation).told) {
                    add_evidence(cause, evidence_of(the_case, *told));
                }
            }
        }
        cause.remedy = "find what froze it: a virtual machine that was suspended, moved or snapshotted, a frozen "
                       "container, or a host that swaps or waits for its disk. If the cluster is still partitioned: " +
                       base::command("rmqha failover recover {}", loss->node);
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes network_partition(Case const& the_case)
{
    Causes causes;
    for (auto const& separation : the_case.separations) {
        auto const cut = losses_in(the_case, separation, {Fate::cut_off});
        bool const network = std::any_of(cut.begin(), cut.end(), [&](Loss const* loss) {
            return !std::includes(separation.hung.begin(), separation.hung.end(), loss->mutual.begin(),
                                  loss->mutual.end());
        });
        if ((!network && !separation.hung.empty()) || (cut.empty() && separation.at_start)) {
            continue; // those that stood still explain it; see started_apart
        }
        auto const sides = sides_of(separation);
        bool const partial = sides.size() < 2;
        auto const aftermath = aftermath_of(the_case, separation);
        Cause cause{.code = partial ? "PARTIAL-PARTITION" : "NETWORK-PARTITION",
                    .certainty = Certainty::probable,
                    .first = separation.first,
                    .last = separation.last};
        for (auto const& side : sides) {
            cause.nodes.insert(cause.nodes.end(), side.begin(), side.end());
        }
        std::vector<std::string> pairs;
        for (auto const& [left, right] : separation.pairs) {
            pairs.push_back(left + " and " + right);
        }
        cause.summary = partial ? fmt::format("the network failed between some nodes, though each still saw others: {}",
                                              fmt::join(pairs, "; "))
                                : fmt::format("the network between the nodes failed: {}", sides_text(sides));
        for (auto const* const loss : losses_in(the_case, separation, {Fate::cut_off, Fate::unknown})) {
            add_evidence(cause, loss_text(*loss));
        }
        for (auto const* const told : aftermath.told) {
            add_evidence(cause, evidence_of(the_case, *told));
        }
        auto const look =
            fmt::format("check what disconnected the nodes at {} (switches, firewalls, overloaded links or hosts)",
                        moment_text(separation.first));
        if (!separation.confirmed || aftermath.healed) {
            cause.remedy = look;
        } else if (partial) {
            cause.remedy =
                base::advice("compare the nodes' views ({}) and restart the separated nodes, one by one: {}. Then ",
                             base::command("rmqha monitor views"), base::command("rmqha failover recover NODE")) +
                look;
        } else {
            cause.remedy =
                base::advice("unless partitions heal automatically (cluster_partition_handling), restart the nodes of "
                             "the side whose changes you can afford to lose, for example: {}. Then {}",
                             restart_of(sides.back()), look);
        }
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes started_apart(Case const& the_case)
{
    Causes causes;
    for (auto const& separation : the_case.separations) {
        if (!separation.at_start || !losses_in(the_case, separation, {Fate::cut_off, Fate::hung}).empty()) {
            continue;
        }
        auto const sides = sides_of(separation);
        Cause cause{.code = "STARTED-APART",
                    .certainty = Certainty::certain,
                    .first = separation.first,
                    .last = separation.last};
        for (auto const& side : sides) {
            cause.nodes.insert(cause.nodes.end(), side.begin(), side.end());
        }
        cause.summary =
            fmt::format("nodes started with diverged metadata, as after a forced boot: {}", sides_text(sides));
        for (auto const* const told : aftermath_of(the_case, separation).told) {
            add_evidence(cause, evidence_of(the_case, *told));
        }
        cause.remedy = base::advice("choose the side to keep and restart the nodes of the other, for example: {}. Then "
                                    "check that all nodes see each other: {}",
                                    restart_of(sides.back()), base::command("rmqha monitor views"));
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes minority_paused(Case const& the_case)
{
    std::vector<Episode const*> alone;
    for (auto const* const episode : the_case.of({Kind::minority_pause})) {
        bool const parted =
            std::any_of(the_case.separations.begin(), the_case.separations.end(), [&](Separation const& separation) {
                auto const told = aftermath_of(the_case, separation).told;
                return std::find(told.begin(), told.end(), episode) != told.end();
            });
        if (!parted) {
            alone.push_back(episode);
        }
    }
    if (alone.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "MINORITY-PAUSED", Certainty::certain, alone);
    cause.summary = fmt::format("{} stopped serving: not enough other nodes were left (cluster_partition_handling)",
                                joined(cause.nodes));
    cause.remedy = "bring the other nodes back; it then resumes by itself. Before you stop nodes, check: " +
                   base::command("rmqha failover can-stop NODE");
    return {cause};
}

Causes metadata_stuck(Case const& the_case)
{
    auto const episodes = the_case.of({Kind::store_stuck});
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "METADATA-NO-MAJORITY", Certainty::certain, episodes);
    cause.summary = fmt::format("{} could not change metadata, {}: no majority of the metadata store (Khepri) was "
                                "reachable, so declaring queues, exchanges and bindings failed",
                                joined(cause.nodes), times_text(episodes.front()->times));
    cause.remedy = "start the nodes that are down, or repair the network to them: more than half of all nodes must see "
                   "each other. It then resumes by itself";
    return {cause};
}

} // namespace rmqha::logs
