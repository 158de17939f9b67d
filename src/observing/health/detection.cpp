#include "health/detection.hpp"

#include "health/findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace rmqha::health {
namespace {

constexpr std::array<std::pair<Condition, std::string_view>, 9> k_words{{
    {Condition::running, "running"},
    {Condition::draining, "draining"},
    {Condition::unreachable, "unreachable"},
    {Condition::partitioned, "partitioned"},
    {Condition::refusing, "refusing"},
    {Condition::not_ready, "not_ready"},
    {Condition::app_stopped, "app_stopped"},
    {Condition::silent, "silent"},
    {Condition::down, "down"},
}};

Condition condition_of_state(NodeState state)
{
    switch (state) {
    case NodeState::running:
        return Condition::running;
    case NodeState::draining:
        return Condition::draining;
    case NodeState::unreachable:
        return Condition::unreachable;
    case NodeState::silent:
        return Condition::silent;
    case NodeState::down:
        break;
    }
    return Condition::down;
}

std::vector<PeerWord> words_of_peers(Node const& node, Snapshot const& snapshot)
{
    std::vector<PeerWord> words;
    for (Node const& peer : snapshot.nodes) {
        if (node.name.empty() || peer.name == node.name || (!peer.view && !peer.connected)) {
            continue;
        }
        PeerWord word{.node = peer.label(), .running = {}, .connected = {}};
        if (peer.view && peer.view->source == "management") {
            word.running = peer.view->running.contains(node.name);
        }
        if (peer.connected) {
            word.connected = peer.connected->contains(node.name);
        }
        words.push_back(std::move(word));
    }
    return words;
}

/// Views over management and over metrics mean different things: only those of one kind are compared.
bool sees(Node const& one, Node const& other)
{
    return one.view->running.contains(other.name);
}

std::vector<std::string> apart_from(Node const& node, Snapshot const& snapshot)
{
    std::set<std::string> apart;
    if (node.partitions) {
        apart.insert(node.partitions->begin(), node.partitions->end());
    }
    for (Node const& peer : snapshot.nodes) {
        bool const both_tell = node.view && peer.view && node.view->source == peer.view->source && node.up() &&
                               peer.up() && !node.name.empty() && !peer.name.empty() && node.name != peer.name;
        if (both_tell && !(sees(node, peer) && sees(peer, node))) {
            apart.insert(peer.name);
        }
        if (peer.partitions && std::ranges::count(*peer.partitions, node.name) > 0) {
            apart.insert(peer.name);
        }
    }
    return {apart.begin(), apart.end()};
}

/// Nodes that run and see this one, itself included.
std::size_t side_of(Node const& node, Snapshot const& snapshot)
{
    auto const apart = apart_from(node, snapshot);
    return static_cast<std::size_t>(std::ranges::count_if(snapshot.nodes, [&](Node const& peer) {
        return peer.up() && std::ranges::find(apart, peer.name) == apart.end();
    }));
}

/// Whether the node is on the side to give up: none that it is apart from is on a smaller one.
bool is_on_smallest_side(Node const& node, std::vector<std::string> const& apart, Snapshot const& snapshot)
{
    auto const own = side_of(node, snapshot);
    return std::ranges::none_of(snapshot.nodes, [&](Node const& peer) {
        return std::ranges::find(apart, peer.name) != apart.end() && side_of(peer, snapshot) < own;
    });
}

bool knows_no_member(Node const& node)
{
    return node.view && node.view->members.size() == 1;
}

bool any_connected(std::vector<PeerWord> const& peers)
{
    return std::ranges::any_of(peers, [](PeerWord const& peer) { return peer.connected == true; });
}

bool any_says_stopped(std::vector<PeerWord> const& peers)
{
    return std::ranges::any_of(peers, [](PeerWord const& peer) { return peer.running == false; });
}

/// Each way in refused: the host is there, and nothing listens.
bool all_closed(Node const& node)
{
    return std::ranges::all_of(std::array{&node.amqp, &node.management, &node.metrics},
                               [](Asked const* asked) { return asked->outcome == Asked::Outcome::refused; });
}

bool tells_of_maintenance(Snapshot const& snapshot)
{
    return std::ranges::find(snapshot.gaps, "NODE-MAINTENANCE", &Gap::code) == snapshot.gaps.end();
}

base::Advice remedy_among(std::vector<Finding> const& findings, Object const& object,
                          std::vector<std::string> const& codes)
{
    for (std::string const& code : codes) {
        for (Finding const& finding : findings) {
            if (finding.code == code && (finding.object == object || finding.object == "cluster")) {
                return finding.remedy;
            }
        }
    }
    return {};
}

/// Judges one node after the other.
class Detector {
public:
    explicit Detector(Snapshot const& snapshot) : m_snapshot(snapshot), m_findings(findings_of(snapshot, {})) {}

    Detected judge(Node const& node) const
    {
        Detected found{.node = node,
                       .condition = condition_of_state(node.state),
                       .why = node.why,
                       .remedy = {},
                       .peers = words_of_peers(node, m_snapshot),
                       .apart = apart_from(node, m_snapshot)};
        if (found.condition == Condition::down && any_connected(found.peers) && any_says_stopped(found.peers)) {
            found.condition = Condition::app_stopped;
            found.why += ", but its Erlang node is connected";
            found.remedy = base::advice("{}, unless it paused itself in a minority or is still starting: check its log",
                                        base::command("rmqha failover recover {}", node.label()));
            return found;
        }
        if (refuses_login(node, m_snapshot)) {
            found.condition = Condition::refusing;
            found.why = fmt::format("refuses a login that other nodes accept: {}", node.amqp.reason);
            found.remedy = fmt::format("check its log, then restart {}", node.label());
            return found;
        }
        if (node.up() && !found.apart.empty()) {
            judge_partitioned(found);
            return found;
        }
        auto const certificate = std::ranges::find_if(
            m_findings, [&](Finding const& one) { return one.object == node.object() && turns_clients_away(one); });
        if (certificate != m_findings.end()) {
            found.condition = Condition::refusing;
            found.why = "it runs, but clients cannot use TLS: " + certificate->evidence;
            found.remedy = certificate->remedy;
            return found;
        }
        if (found.condition == Condition::running && node.is_unready()) {
            found.condition = Condition::not_ready;
            found.why = node.readiness->reason;
            found.remedy = remedy_among(m_findings, node.object(), {k_not_ready});
            return found;
        }
        if (found.condition == Condition::draining) {
            found.why = "in maintenance mode: accepts no client connections";
        }
        if (found.condition == Condition::unreachable && all_closed(node)) {
            found.why += may_be_draining(node, m_snapshot)
                             ? "; all its ports are closed: it is in maintenance mode, which this broker does not "
                               "report, or still starting"
                             : "; all its ports are closed: it is still starting, or the address is wrong";
            found.remedy = base::advice("{} (ends maintenance mode, or waits for the start)",
                                        base::command("rmqha failover recover {}", node.label()));
            return found;
        }
        found.remedy = remedy_among(m_findings, node.object(),
                                    {"NODE-DOWN", "NODE-SILENT", "NODE-UNREACHABLE", "NODE-MAINTENANCE"});
        return found;
    }

    /// The first critical finding of this code; null when there is none.
    Finding const* critical(std::string_view code) const
    {
        auto const finding = std::ranges::find_if(
            m_findings, [&](Finding const& one) { return one.code == code && one.severity == Severity::critical; });
        return finding == m_findings.end() ? nullptr : &*finding;
    }

private:
    void judge_partitioned(Detected& found) const
    {
        found.condition = Condition::partitioned;
        if (is_cluster_of_its_own(found.node, m_snapshot)) {
            found.why = fmt::format("runs as a separate cluster from {}: {}", fmt::join(found.apart, ", "),
                                    knows_no_member(found.node) ? "it knows no other member" : "different cluster ID");
            found.remedy = are_all_separate(m_snapshot)
                               ? remedy_among(m_findings, "cluster", {"VIEWS-DISAGREE"})
                               : "reset no node by hand; this finds the side that has the data: " +
                                     base::command("rmqha failover recover --cluster --dry-run");
            return;
        }
        found.why = fmt::format("does not see {}, and vice versa", fmt::join(found.apart, ", "));
        if (is_on_smallest_side(found.node, found.apart, m_snapshot)) {
            found.remedy = "check the network between them, then restart the smaller side (changes made only on that "
                           "side are lost): " +
                           base::command("rmqha failover recover --cluster");
        }
    }

    Snapshot const& m_snapshot;
    std::vector<Finding> const m_findings;
};

/// No sign of life of the node, nor of its host: a refusal is one of the host, a taken connection too.
bool gives_no_sign(Node const& node)
{
    bool const lost = node.amqp.outcome == Asked::Outcome::timed_out || node.amqp.outcome == Asked::Outcome::failed;
    return !node.answers() && !node.amqp.by_tls_server &&
           (node.state == NodeState::unreachable || (lost && node.management.outcome != Asked::Outcome::refused));
}

CutOff cut_off_of(std::vector<Detected> const& nodes)
{
    std::size_t configured = 0;
    std::size_t mute = 0;
    std::size_t run = 0; // of the mute, by their peers' word
    bool missed = false; // a peer says that a mute one does not run
    std::vector<std::string> with_us;
    for (Detected const& one : nodes) {
        if (one.node.address.empty()) {
            continue;
        }
        ++configured;
        if (gives_no_sign(one.node)) {
            ++mute;
            run += one.node.state == NodeState::unreachable ? 1U : 0U;
            missed = missed || any_says_stopped(one.peers);
        } else if (one.node.answers()) {
            with_us.push_back(one.node.label());
        }
    }
    if (2 * mute <= configured) {
        return {};
    }
    CutOff cut_off{.chance = missed ? CutOff::Chance::possible : CutOff::Chance::likely,
                   .reason = fmt::format("{} of {} nodes do not respond", mute, configured)};
    if (missed) {
        cut_off.reason += fmt::format("; this host may be cut off together with {}", fmt::join(with_us, ", "));
    } else if (run > 0) {
        cut_off.reason += fmt::format("; {} of them {} running, according to {}", run, run == 1 ? "is" : "are",
                                      fmt::join(with_us, ", "));
    }
    return cut_off;
}

std::vector<Gap> unknown_of(Snapshot const& snapshot)
{
    std::vector<Gap> unknown;
    for (Gap const& gap : snapshot.gaps) {
        if (!gap.skipped && (gap.code == "PARTITION" || gap.code == "VIEWS-DISAGREE")) {
            unknown.push_back(gap);
        }
    }
    bool const some_told = unknown.empty();
    std::ranges::copy_if(snapshot.gaps, std::back_inserter(unknown), [](Gap const& gap) {
        return gap.code == k_metadata_no_majority || (gap.code == k_not_ready && !gap.skipped);
    });
    for (Node const& node : snapshot.nodes) {
        if (node.state == NodeState::unreachable) {
            auto const why = node.amqp.by_tls_server ? node.amqp.reason : "only its peers report it as running";
            unknown.push_back({"NODE-UNREACHABLE", node.object(), why, {}});
        } else if (node.state == NodeState::running && !node.view && some_told) {
            unknown.push_back({"VIEWS-DISAGREE",
                               node.object(),
                               "does not report which peers it sees: " + node.management.reason,
                               {}});
        }
    }
    return unknown;
}

} // namespace

std::string_view to_string(Condition condition)
{
    return std::ranges::find(k_words, condition, &std::pair<Condition, std::string_view>::first)->second;
}

std::optional<Condition> condition_of(std::string_view word)
{
    auto const* const found = std::ranges::find(k_words, word, &std::pair<Condition, std::string_view>::second);
    return found == k_words.end() ? std::nullopt : std::optional(found->first);
}

bool failed(Condition condition)
{
    return condition >= Condition::partitioned;
}

std::string_view to_string(CutOff::Chance chance)
{
    static constexpr std::array<std::string_view, 3> k_chances{"no", "possible", "likely"};
    return k_chances.at(static_cast<std::size_t>(chance));
}

bool refuses_login(Node const& node, Snapshot const& snapshot)
{
    auto const is_near = [](Node const& one) {
        return one.address.starts_with("127.") || one.address.starts_with("[::1]") ||
               one.address.starts_with("localhost:");
    };
    return node.amqp.outcome == Asked::Outcome::denied && !node.full() &&
           std::ranges::any_of(snapshot.nodes, [&](Node const& other) {
               return other.amqp.answered() &&
                      (is_near(node) || !is_near(other)); // "guest" gets in on its own host only
           });
}

bool may_be_draining(Node const& node, Snapshot const& snapshot)
{
    return node.state == NodeState::unreachable && all_closed(node) && !tells_of_maintenance(snapshot);
}

bool is_cluster_of_its_own(Node const& node, Snapshot const& snapshot)
{
    auto const with_id = [&](std::string const& id) {
        return std::ranges::count(snapshot.nodes, id, &Node::cluster_id);
    };
    return std::ranges::any_of(snapshot.nodes, [&](Node const& peer) {
        bool const outnumbers =
            !node.cluster_id.empty() && !peer.cluster_id.empty() && with_id(peer.cluster_id) > with_id(node.cluster_id);
        bool const is_another =
            peer.view && (peer.view->members.size() > 1 ||
                          (knows_no_member(peer) && node.view && peer.view->members != node.view->members));
        return outnumbers || (knows_no_member(node) && is_another);
    });
}

bool are_all_separate(Snapshot const& snapshot)
{
    return !snapshot.nodes.empty() && std::ranges::all_of(snapshot.nodes, knows_no_member) &&
           is_cluster_of_its_own(snapshot.nodes.front(), snapshot);
}

std::optional<Minority> minority_of(Snapshot const& snapshot)
{
    if (are_all_separate(snapshot)) { // each has its own majority
        return std::nullopt;
    }
    Minority minority{.connected = snapshot.running.size(),
                      .all = snapshot.members ? snapshot.members->size() : snapshot.nodes.size()};
    for (Node const& node : snapshot.nodes) {
        if (node.up()) {
            minority.connected = std::max(minority.connected, side_of(node, snapshot));
        }
    }
    return minority.connected > minority.all / 2 || minority.connected == 0 ? std::nullopt : std::optional(minority);
}

Detection detect(Snapshot const& snapshot)
{
    Detection detection;
    Detector const detector(snapshot);
    for (Node const& node : snapshot.nodes) {
        detection.nodes.push_back(detector.judge(node));
    }
    detection.unknown = unknown_of(snapshot);
    detection.cut_off = cut_off_of(detection.nodes);
    if (auto const* const finding = detector.critical(k_metadata_no_majority)) {
        detection.minority = finding->evidence;
        detection.minority_remedy = finding->remedy;
    }
    make_typed(detection.nodes, snapshot.reach);
    return detection;
}

} // namespace rmqha::health
