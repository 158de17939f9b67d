#include "base/advice.hpp"
#include "logs/cause_rules.hpp"
#include "logs/words.hpp"
#include "release/releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

// What keeps a node from running or from its cluster.
namespace rmqha::logs {
namespace {

/// A cause for each node that tells of these kinds.
template <typename Write>
Causes by_node(Case const& the_case, std::initializer_list<Kind> kinds, char const* code, Write const& write)
{
    std::map<std::string, std::vector<Episode const*>> nodes;
    for (auto const* const episode : the_case.of(kinds)) {
        nodes[the_case.facts.node_of(*episode)].push_back(episode);
    }
    Causes causes;
    for (auto const& [node, episodes] : nodes) {
        auto cause = cause_of(the_case, code, Certainty::certain, episodes);
        write(cause, node, episodes);
        causes.push_back(std::move(cause));
    }
    return causes;
}

std::set<std::string> subjects(std::vector<Episode const*> const& episodes)
{
    std::set<std::string> found;
    for (auto const* const episode : episodes) {
        auto const all = episode->subjects();
        found.insert(all.begin(), all.end());
    }
    return found;
}

std::string listed(std::set<std::string> const& words)
{
    return fmt::format("{}", fmt::join(words, ", "));
}

/// When the node served again after `time`; nothing when it did not.
Episode const* served_after(Case const& the_case, std::string const& node, Time time)
{
    for (auto const* const ready : the_case.of({Kind::ready})) {
        if (the_case.facts.node_of(*ready) == node && ready->last > time) {
            return ready;
        }
    }
    return nullptr;
}

void add_outcome(Case const& the_case, Cause& cause, std::string const& node)
{
    if (auto const* const ready = served_after(the_case, node, cause.last)) {
        cause.evidence.push_back(fmt::format("{} {}: serves", moment_text(std::max(ready->first, cause.last)), node));
    }
}

/// "3.10, 3.11, ...": from the oldest series to the newest.
std::string upgrade_path_text()
{
    std::string text;
    for (auto const series :
         release::path_of_upgrade(release::releases().front().series, release::releases().back().series)) {
        text += (text.empty() ? "" : ", ") + to_string(series);
    }
    return text;
}

/// How a node starts without the others, by release: Mnesia up to 4.2, Khepri from 4.0.
base::Advice forced_boot(Case const& the_case, std::string const& node)
{
    auto const version = release::parse_version(the_case.version_of(node));
    if (version && !release::has(*version, release::Feature::mnesia)) {
        return base::advice("{} on {} (on one node only, while that node is waiting to boot)",
                            base::command("rabbitmqctl force_standalone_khepri_boot"), node);
    }
    auto const text = base::advice("{} on {}", base::command("rabbitmqctl force_boot"), node);
    return version && !release::has(*version, release::Feature::supported_khepri)
               ? text
               : text + base::advice(" (with Khepri, {}, on one node only, while that node is waiting to boot)",
                                     base::command("rabbitmqctl force_standalone_khepri_boot"));
}

/// Downgrades after which the node did not serve with that older release.
std::vector<Episode const*> failed_downgrades(Case const& the_case)
{
    auto downgrades = the_case.of({Kind::downgraded});
    std::erase_if(downgrades, [&](Episode const* downgrade) {
        auto const* const ready = served_after(the_case, the_case.facts.node_of(*downgrade), downgrade->last);
        // Starts within a minute are one episode, so its end may be a later start.
        return ready != nullptr && std::ranges::none_of(the_case.of({Kind::start}), [&](Episode const* start) {
                   return start->node == downgrade->node && start->last > downgrade->last &&
                          start->last < ready->last;
               });
    });
    return downgrades;
}

/// Whether the failure belongs to the boot that began with the downgrade. A node waits five minutes for its data.
bool follows(Episode const& failed, Episode const& downgrade)
{
    return failed.node == downgrade.node && failed.last >= downgrade.first &&
           failed.first <= downgrade.last + std::chrono::minutes(6);
}

/// When others removed the node from the cluster, before `time`; nothing when they did not.
Episode const* removed_before(Case const& the_case, std::string const& node, Time time)
{
    for (auto const* const removed : the_case.of({Kind::node_removed})) {
        if (removed->subject == node && removed->first <= time) {
            return removed;
        }
    }
    return nullptr;
}

} // namespace

Causes database_corrupt(Case const& the_case)
{
    return by_node(the_case, {Kind::database_corrupt}, "DATABASE-CORRUPT",
                   [&](Cause& cause, std::string const& node, auto const& /*episodes*/) {
                       cause.summary = fmt::format("{} cannot read its own database", node);
                       cause.remedy = base::advice("if the other nodes are healthy, replace its data with theirs: {}; "
                                                   "otherwise restore its data directory from a backup",
                                                   base::command("rmqha failover recover {}", node));
                       add_outcome(the_case, cause, node);
                   });
}

Causes disk_full(Case const& the_case)
{
    return by_node(the_case, {Kind::disk_full}, "DISK-FULL",
                   [&](Cause& cause, std::string const& node, auto const& /*episodes*/) {
                       cause.summary = fmt::format("{} could not write: the disk is full", node);
                       cause.remedy = fmt::format("free disk space on {} (df -h; old logs, crash dumps) and start it "
                                                  "again; set disk_free_limit so that publishers are blocked in time",
                                                  node);
                       add_outcome(the_case, cause, node);
                   });
}

Causes port_taken(Case const& the_case)
{
    return by_node(the_case, {Kind::port_taken}, "PORT-TAKEN",
                   [&](Cause& cause, std::string const& node, auto const& episodes) {
                       auto const ports = listed(subjects(episodes));
                       cause.summary = fmt::format("{} cannot listen on port {}: another process uses it", node, ports);
                       cause.remedy = fmt::format("find the process that listens there (ss -ltnp on the host of {}) "
                                                  "and stop it, or give the node another port; then start it",
                                                  node);
                       add_outcome(the_case, cause, node);
                   });
}

Causes name_taken(Case const& the_case)
{
    return by_node(the_case, {Kind::name_taken}, "NODE-NAME-TAKEN",
                   [&](Cause& cause, std::string const& node, auto const& episodes) {
                       cause.summary = fmt::format("{} did not start: its host already runs a node named {}", node,
                                                   listed(subjects(episodes)));
                       cause.remedy =
                           "find that node with epmd -names and stop it, or choose another RABBITMQ_NODENAME";
                   });
}

Causes host_unknown(Case const& the_case)
{
    return by_node(
        the_case, {Kind::name_unknown}, "HOST-NAME", [&](Cause& cause, std::string const& node, auto const& episodes) {
            cause.summary =
                fmt::format("{} cannot reach epmd by its own host name, {}", node, listed(subjects(episodes)));
            cause.remedy = "make that name resolve to the host itself (/etc/hosts or DNS), then start the node";
            add_outcome(the_case, cause, node);
        });
}

Causes cookie_exposed(Case const& the_case)
{
    return by_node(the_case, {Kind::cookie_exposed}, "COOKIE-PERMISSIONS",
                   [&](Cause& cause, std::string const& node, auto const& episodes) {
                       cause.summary = fmt::format("{} cannot start: only its own user may access its cookie file", node);
                       cause.remedy = fmt::format("chmod 400 {}, then start it. In Kubernetes, also set fsGroupChangePolicy: "
                                                  "OnRootMismatch, or the next start changes the mode again",
                                                  listed(subjects(episodes)));
                       add_outcome(the_case, cause, node);
                   });
}

Causes boot_unfinished(Case const& the_case)
{
    auto const reasons = the_case.of({Kind::files_short, Kind::files_out, Kind::disk_full, Kind::downgraded});
    auto causes = by_node(the_case, {Kind::boot_unfinished}, "BOOT-UNFINISHED",
        [&](Cause& cause, std::string const& node, auto const& episodes) {
            cause.certainty = Certainty::probable;
            cause.summary = fmt::format("{} began to start RabbitMQ, and its log does not say that it has finished", node);
            cause.remedy = "many or long queues can take minutes to recover. If its log and CPU stay quiet: " +
                           base::command("rmqha failover recover {}", node);
            if (std::ranges::any_of(reasons, [&](Episode const* reason) {
                    return reason->node == episodes.back()->node && reason->last >= episodes.back()->first;
                })) {
                cause.code.clear();
            }
        });
    std::erase_if(causes, [](Cause const& cause) { return cause.code.empty(); });
    return causes;
}

void blame_cookie_on(Cause& cause, std::string const& node)
{
    std::erase(cause.nodes, node);
    cause.summary = fmt::format("{} has a different Erlang cookie from {}", node, fmt::join(cause.nodes, ", "));
    cause.remedy =
        base::advice("{}; or manually: copy the cookie of the others to {} (.erlang.cookie in the home directory of "
                     "its user, mode 0400; the banner in its log shows home dir and cookie hash) and restart it",
                     base::command("rmqha failover recover {}", node), node);
    cause.nodes.push_back(node);
}

/// Either side may refuse the other. The odd one is at odds with more nodes.
Causes cookie_mismatch(Case const& the_case)
{
    auto const episodes = the_case.of({Kind::cookie_refused});
    std::map<std::string, std::set<std::string>> at_odds;
    for (auto const* const episode : episodes) {
        for (auto const& subject : subjects({episode})) {
            at_odds[subject].insert(the_case.facts.node_of(*episode));
            at_odds[the_case.facts.node_of(*episode)].insert(subject);
        }
    }
    std::map<std::string, std::vector<Episode const*>> by_odd_one;
    for (auto const* const episode : episodes) {
        auto const& refuser = the_case.facts.node_of(*episode);
        for (auto const& subject : subjects({episode})) {
            by_odd_one[at_odds[refuser].size() > at_odds[subject].size() ? refuser : subject].push_back(episode);
        }
    }
    Causes causes;
    for (auto const& [node, own] : by_odd_one) {
        auto const& others = at_odds[node];
        auto cause = cause_of(the_case, "COOKIE-MISMATCH", others.size() > 1 ? Certainty::certain : Certainty::probable, own);
        cause.nodes.assign(others.begin(), others.end());
        blame_cookie_on(cause, node);
        std::uint64_t times = 0;
        for (auto const* const episode : own) {
            times += the_case.facts.node_of(*episode) == node ? 0 : episode->times;
        }
        cause.summary += times == 0 ? "" : ", which refused it " + times_text(times);
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes plugin_skipped(Case const& the_case)
{
    return by_node(the_case, {Kind::plugin_skipped}, "PLUGIN-SKIPPED",
                   [&](Cause& cause, std::string const& node, auto const& episodes) {
                       auto const& why = episodes.back()->detail;
                       cause.summary = fmt::format("{} started without {}{}{}", node, listed(subjects(episodes)),
                                                   why.empty() ? "" : ": ", why);
                       cause.remedy = "install a build of the plugin for this release of RabbitMQ, and restart the "
                                      "node; or disable the plugin";
                   });
}

Causes feature_flag_missing(Case const& the_case)
{
    return by_node(
        the_case, {Kind::flag_missing}, "FEATURE-FLAG-MISSING",
        [&](Cause& cause, std::string const& node, auto const& episodes) {
            cause.summary = fmt::format(
                "{} cannot start this RabbitMQ release: required feature flags were not enabled before the upgrade: {}",
                node, listed(subjects(episodes)));
            cause.remedy =
                base::advice("its data is intact. Reinstall the previous release on {} and start it. When all nodes "
                             "are running: {}. Then upgrade one series at a time ({}), and run that command after each",
                             node, base::command("rmqha cluster enable-flags"), upgrade_path_text());
            add_outcome(the_case, cause, node);
        });
}

Causes release_downgraded(Case const& the_case)
{
    std::map<std::string, std::vector<Episode const*>> nodes;
    for (auto const* const downgrade : failed_downgrades(the_case)) {
        nodes[the_case.facts.node_of(*downgrade)].push_back(downgrade);
    }
    Causes causes;
    for (auto const& [node, episodes] : nodes) {
        auto cause = cause_of(the_case, "RELEASE-DOWNGRADED", Certainty::probable, episodes);
        auto const newer = listed(subjects({episodes.back()}));
        cause.summary = fmt::format("{} did not finish starting RabbitMQ {} on data that the newer {} had written: "
                                    "RabbitMQ cannot be downgraded",
                                    node, episodes.back()->detail, newer);
        for (auto const* const failed : the_case.of({Kind::boot_failed})) {
            if (follows(*failed, *episodes.back())) {
                add_evidence(cause, evidence_of(the_case, *failed));
            }
        }
        cause.remedy = base::advice("install RabbitMQ {} on {} again, and start it. If it still does not boot and the "
                                    "other nodes are healthy: {}",
                                    newer, node, base::command("rmqha failover recover {}", node));
        add_outcome(the_case, cause, node);
        causes.push_back(std::move(cause));
    }
    return causes;
}

/// A container that got another host name: a node's name follows it, and so does the folder of its data.
Causes node_renamed(Case const& the_case)
{
    constexpr auto k_same_boot = std::chrono::minutes(2);
    Causes causes;
    for (auto const* const renamed : the_case.of({Kind::renamed})) {
        auto const empty = the_case.of({Kind::database_new});
        bool const anew = std::any_of(empty.begin(), empty.end(), [&](Episode const* begun) {
            return begun->node == renamed->node && begun->last >= renamed->first &&
                   begun->first <= renamed->last + k_same_boot;
        });
        if (!anew) {
            continue;
        }
        auto cause = cause_of(the_case, "NODE-RENAMED", Certainty::certain, {renamed});
        cause.nodes = {renamed->subject};
        cause.summary = fmt::format("{0} came back as {1} with an empty database: its host name changed, and with it "
                                    "the node's name and data directory",
                                    renamed->detail, renamed->subject);
        cause.remedy = fmt::format(
            "the data is still in the directory named after {0}. Give the host its old name, {1}, and start the node "
            "again. To keep that name, use --hostname or hostname: for containers, or a StatefulSet in Kubernetes",
            renamed->detail, renamed->detail.substr(renamed->detail.find('@') + 1));
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes cluster_disagrees(Case const& the_case)
{
    return by_node(the_case, {Kind::cluster_disagrees}, "CLUSTER-DISAGREES",
                   [&](Cause& cause, std::string const& node, auto const& episodes) {
                       auto const peers = subjects(episodes);
                       auto const peer = peers.empty() ? std::string("another node") : *peers.begin();
                       cause.summary = fmt::format(
                           "{} belongs to a cluster that no longer knows it: it was removed, or {} was reset", node,
                           listed(peers));
                       cause.remedy =
                           base::advice("if {} was reset, keep {}, which may have the only data left, and let {} join "
                                        "it. If {} was removed, let it join again, which loses its own data: {}",
                                        peer, node, peer, node, base::command("rmqha failover recover {}", node));
                       if (peer == node) { // it has passed on what its peer said
                           cause.summary = node + " has started without its data, while its cluster still counts it";
                           cause.remedy =
                               "check that its data directory is in place, and restart it. If the data is gone: " +
                               base::command("rmqha failover recover {}", node);
                       }
                       for (auto const* const other : the_case.of({Kind::node_removed, Kind::node_reset})) {
                           if (cause.evidence.size() < k_most_evidence + 2 && other->first <= cause.first) {
                               cause.evidence.push_back(evidence_of(the_case, *other));
                           }
                       }
                       add_outcome(the_case, cause, node);
                   });
}

Causes peers_missing(Case const& the_case)
{
    auto causes = by_node(
        the_case, {Kind::peers_awaited, Kind::peers_timeout}, "PEERS-MISSING",
        [&](Cause& cause, std::string const& node, auto const& episodes) {
            bool const gave_up = std::any_of(episodes.begin(), episodes.end(), [](Episode const* episode) {
                return episode->kind == Kind::peers_timeout;
            });
            auto const* const ready = served_after(the_case, node, cause.last);
            if (auto const* const removed = removed_before(the_case, node, cause.last); removed && !ready) {
                cause.code = "CLUSTER-DISAGREES"; // a member of Khepri is not told that it is none any more
                cause.summary = fmt::format("{} waits for a cluster that it was removed from", node);
                cause.evidence.insert(cause.evidence.begin(), evidence_of(the_case, *removed));
                cause.remedy =
                    base::advice("let it join again as a new node: {} (data that exists only on this node is lost)",
                                 base::command("rmqha failover recover {}", node));
                return;
            }
            cause.certainty = gave_up ? Certainty::certain : Certainty::probable;
            cause.summary = fmt::format(
                "{} {} for nodes of its cluster that are down: it needs the data of the nodes that stopped later", node,
                gave_up ? "gave up waiting" : "waits");
            cause.remedy =
                ready != nullptr
                    ? std::string(
                          "no action: it is running again. Next time, start the nodes in the reverse order of stopping")
                    : base::advice("start all nodes, beginning with the one that stopped last: {}. Only if the others "
                                   "are lost for good: {}",
                                   base::command("rmqha failover recover --cluster"), forced_boot(the_case, node));
            add_outcome(the_case, cause, node);
        });
    return causes;
}

Causes boot_failed(Case const& the_case)
{
    constexpr auto k_same_boot = std::chrono::seconds(30);
    auto const explained = [&](Episode const& failed) {
        auto const reasons = the_case.of({Kind::database_corrupt, Kind::disk_full, Kind::port_taken, Kind::name_taken,
                                          Kind::name_unknown, Kind::cluster_disagrees, Kind::peers_timeout,
                                          Kind::files_out, Kind::flag_missing, Kind::cookie_exposed});
        return std::any_of(reasons.begin(), reasons.end(), [&](Episode const* reason) {
            return reason->node == failed.node && reason->first <= failed.last + k_same_boot &&
                   reason->last >= failed.first - k_same_boot;
        });
    };
    auto const downgrades = failed_downgrades(the_case);
    std::map<std::string, std::vector<Episode const*>> nodes;
    for (auto const* const episode : the_case.of({Kind::boot_failed})) {
        if (!explained(*episode) &&
            std::ranges::none_of(downgrades, [&](auto const* downgrade) { return follows(*episode, *downgrade); })) {
            nodes[the_case.facts.node_of(*episode)].push_back(episode);
        }
    }
    Causes causes;
    for (auto const& [node, episodes] : nodes) {
        auto cause = cause_of(the_case, "BOOT-FAILED", Certainty::certain, episodes);
        cause.summary = fmt::format("{} failed to boot: {}", node, episodes.back()->detail);
        cause.remedy =
            episodes.back()->detail.find("eacces") != std::string::npos
                ? "give RabbitMQ's user access to that file and its directory, then: " +
                      base::command("rmqha failover recover {}", node)
                : fmt::format("check its log around {} for the whole error", moment_text(episodes.back()->last));
        auto settings = the_case.of({Kind::setting_refused});
        std::erase_if(settings, [&, &last = *episodes.back()](Episode const* one) {
            return one->node != last.node || one->last < last.last - k_same_boot;
        });
        if (!settings.empty()) {
            cause.summary = fmt::format("{} does not start with the setting {}", node, listed(subjects(settings)));
            cause.remedy = "correct or remove that in its rabbitmq.conf or conf.d, then: " +
                           base::command("rmqha failover recover {}", node);
        }
        add_outcome(the_case, cause, node);
        causes.push_back(std::move(cause));
    }
    return causes;
}

} // namespace rmqha::logs
