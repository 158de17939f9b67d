#include "safety/stop_answer.hpp"

#include "base/units.hpp"
#include "safety/losses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <tuple>

namespace rmqha::safety {
namespace {

using health::Severity;

struct Kind {
    std::string_view code;
    std::string_view one;  ///< what a single objection of this code is about
    std::string_view many; ///< behind their number; empty when it is about the cluster
};

/// In the order they are told.
constexpr std::array<Kind, 25> k_kinds{{
    {"STOP-NO-NODE-LEFT", "no node would be left", ""},
    {"STOP-DATA-LOST", "1 node would lose its data", "nodes would lose their data"},
    {"STOP-METADATA-MAJORITY", "the metadata store would lose its majority", ""},
    {k_partition_handling, "the nodes left would be a minority", ""},
    {"STOP-STREAM-COORDINATOR", "streams would lose their coordinator", ""},
    {"STOP-PARTITION", "the nodes disagree on which nodes are running", ""},
    {"STOP-ALARM", "an alarm is in force", "alarms are in force"},
    {"STOP-NOT-KNOWN", "not everything could be checked", ""},
    {"STOP-NODE-DOWN", "1 other node is gone already", "other nodes are gone already"},
    {"STOP-NODE-DRAINING", "1 other node is in maintenance", "other nodes are in maintenance"},
    {k_node_not_ready, "1 other node is not ready", "other nodes are not ready"},
    {"STOP-NODE-UNREACHABLE", "1 other node cannot be reached from here", "other nodes cannot be reached from here"},
    {"STOP-QUEUE-MAJORITY", "1 queue would have no majority", "queues would have no majority"},
    {"STOP-LAST-MIRROR", "1 queue would lose its last synchronised replica",
     "queues would lose their last synchronised replica"},
    {"STOP-QUEUE-CATCHING-UP", "1 queue's other members are catching up", "queues' other members are catching up"},
    {k_messages_unsynchronised, "1 mirrored queue may lose messages", "mirrored queues may lose messages"},
    {k_messages_transient, "1 queue would lose transient messages", "queues would lose transient messages"},
    {k_messages_unroutable, "1 queue would miss new messages", "queues would miss new messages"},
    {k_messages_delayed, "1 exchange has delayed messages there", "exchanges have delayed messages there"},
    {k_queue_exclusive, "1 exclusive queue would be deleted", "exclusive queues would be deleted"},
    {k_queue_auto_delete, "1 auto-delete queue would be deleted", "auto-delete queues would be deleted"},
    {k_delivery_limit, "1 queue may drop held messages", "queues may drop held messages"},
    {k_consumer_auto_ack, "1 queue has a consumer without acknowledgements",
     "queues have consumers without acknowledgements"},
    {"STOP-QUEUE-OFFLINE", "1 unreplicated queue goes offline", "unreplicated queues go offline"},
    {k_queue_deleted, "1 transient queue would be deleted", "transient queues would be deleted"},
}};

std::size_t place_of(std::string const& code)
{
    auto const* const found = std::ranges::find(k_kinds, std::string_view(code), &Kind::code);
    return static_cast<std::size_t>(found - k_kinds.begin());
}

void sort(std::vector<Objection>& objections)
{
    std::ranges::stable_sort(objections, [](Objection const& a, Objection const& b) {
        return std::tuple(b.severity, place_of(a.code)) < std::tuple(a.severity, place_of(b.code));
    });
}

Verdict verdict_of(std::vector<Objection> const& objections)
{
    auto const any = [&](Severity severity) {
        return std::ranges::count(objections, severity, &Objection::severity) > 0;
    };
    return any(Severity::critical) ? Verdict::no : any(Severity::unknown) ? Verdict::unknown : Verdict::yes;
}

std::size_t count_of(std::vector<Objection> const& objections, std::string const& code)
{
    return static_cast<std::size_t>(std::ranges::count(objections, code, &Objection::code));
}

std::size_t queues_led_by(health::Snapshot const& snapshot, std::string const& node,
                          std::function<bool(health::Queue const&)> const& wanted)
{
    return static_cast<std::size_t>(std::ranges::count_if(
        *snapshot.queues, [&](health::Queue const& queue) { return queue.leader == node && wanted(queue); }));
}

Stopping stopping(health::Node const& node, health::Snapshot const& snapshot)
{
    Stopping result{
        .name = node.label(), .state = node.state, .connections = node.connections, .leaders = {}, .exclusive = {}};
    if (snapshot.queues) {
        result.leaders = queues_led_by(snapshot, node.name, [](health::Queue const& queue) {
            return queue.members.size() > 1 || (queue.mirrors && !queue.mirrors->empty());
        });
        result.exclusive =
            queues_led_by(snapshot, node.name, [](health::Queue const& queue) { return queue.exclusive; });
    }
    result.readiness = node.readiness;
    return result;
}

/// A node without a name may be any of those that run and are not among the others.
bool may_run(health::Node const& node, health::Snapshot const& snapshot)
{
    return node.up() || snapshot.running.contains(node.name) ||
           (node.name.empty() && std::ranges::any_of(snapshot.running, [&](std::string const& name) {
                return std::ranges::count(snapshot.nodes, name, &health::Node::name) == 0;
            }));
}

/// Those who tell who runs all leave it out. That it gives no answer proves nothing: it may only have stalled.
bool missed_by_peers(health::Node const& node, health::Snapshot const& snapshot)
{
    bool told = false;
    for (health::Node const& peer : snapshot.nodes) {
        if (peer.view && peer.view->running.contains(node.name)) {
            return false;
        }
        told = told || peer.view;
    }
    return told;
}

std::string because_of(Survival const& survival, std::string const& yes)
{
    std::string because;
    std::vector<std::string> more;
    for (Survival::Loss const& loss : survival.losses) {
        if (survival.verdict == Verdict::yes || loss.verdict != survival.verdict) {
            continue;
        }
        auto const& worst = loss.objections.front(); // a verdict that is not yes has one
        if (!because.empty()) {
            more.push_back(loss.node);
        } else if (survival.verdict == Verdict::unknown) {
            because = worst.object + ": " + worst.reason;
        } else {
            because = fmt::format("not without {}: {}", loss.node,
                                  summary_of(worst.code, count_of(loss.objections, worst.code)));
        }
    }
    if (survival.verdict == Verdict::no && !more.empty()) {
        because += fmt::format("; nor without {}", fmt::join(more, ", "));
    }
    return survival.verdict == Verdict::yes ? yes : because;
}

} // namespace

std::string_view to_string(Verdict verdict)
{
    static constexpr std::array<std::string_view, 3> k_words{"yes", "no", "unknown"};
    return k_words.at(static_cast<std::size_t>(verdict));
}

std::string summary_of(std::string const& code, std::size_t count)
{
    auto const& kind = k_kinds.at(place_of(code));
    return count == 1 || kind.many.empty() ? std::string(kind.one)
                                           : fmt::format("{} {}", base::format_count(count), kind.many);
}

StopAnswer answer_of(StopFacts const& facts, StopQuestion const& question)
{
    StopAnswer answer;
    bool running = false;
    for (health::Node const& node : facts.snapshot.nodes) {
        if (question.nodes.contains(node.label())) {
            answer.nodes.push_back(stopping(node, facts.snapshot));
            bool const runs = may_run(node, facts.snapshot);
            if (!runs && missed_by_peers(node, facts.snapshot)) {
                continue;
            }
            running = true;
            if (node.name.empty()) {
                answer.objections.push_back(
                    {.code = "STOP-NOT-KNOWN",
                     .severity = Severity::unknown,
                     .object = node.label(),
                     .reason = "its Erlang name is not known, so the effect of stopping it cannot be checked",
                     .remedy = fmt::format("give its name: --node {},name=rabbit@HOST", node.address)});
            } else if (!runs) {
                answer.objections.push_back(
                    {.code = "STOP-NOT-KNOWN",
                     .severity = Severity::unknown,
                     .object = node.label(),
                     .reason = "it may still run: " + node.why,
                     .remedy = "check again when it answers, or when its peers report it as down"});
            }
        }
    }
    if (!running) {
        return answer; // nothing changes
    }
    add_unknown_objections(facts, answer.objections);
    add_present_objections(facts, question, answer.objections);
    add_cluster_objections(facts, question, answer.objections);
    add_queue_harms(facts, question, answer.objections);
    // Stopping::exclusive counts the empty ones.
    std::erase_if(answer.objections, [](Objection const& one) { return one.code == k_queue_exclusive && !one.loss; });
    sort(answer.objections);
    answer.verdict = verdict_of(answer.objections);
    return answer;
}

Survival survival_of(StopFacts const& facts, StopQuestion question)
{
    Survival survival;
    std::set<std::string> lonely; // queues without a replica
    for (std::string const& node : facts.snapshot.running) {
        question.nodes = {node};
        Survival::Loss loss{.node = node, .verdict = Verdict::yes, .objections = {}};
        add_unknown_objections(facts, loss.objections);
        add_cluster_objections(facts, question, loss.objections);
        add_queue_objections(facts, question, loss.objections);
        sort(loss.objections);
        loss.verdict = verdict_of(loss.objections);
        for (Objection const& objection : loss.objections) {
            if (objection.severity == Severity::warning) {
                lonely.insert(objection.object);
            }
        }
        if (loss.verdict == Verdict::no || survival.verdict == Verdict::yes) {
            survival.verdict = loss.verdict;
        }
        survival.losses.push_back(std::move(loss));
    }
    if (survival.losses.empty()) {
        survival.verdict = Verdict::unknown;
        survival.because = "no node reports which nodes are running";
        return survival;
    }
    std::string yes = "a majority of nodes and members, or a synchronised mirror, is always left";
    if (!lonely.empty()) {
        yes += fmt::format("; but {} {} no replica", base::format_count(lonely.size()),
                           lonely.size() == 1 ? "queue has" : "queues have");
    }
    survival.because = because_of(survival, yes);
    return survival;
}

} // namespace rmqha::safety
