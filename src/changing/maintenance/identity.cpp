#include "maintenance/identity.hpp"

#include "base/units.hpp"
#include "erlang/eval.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <sstream>

namespace rmqha::maintenance {
namespace {

using namespace std::chrono_literals;
using IdentityKind = IdentityVerdict::Kind;

bool reports_identity(health::Node const& node)
{
    return node.up() && (node.uptime || !node.cluster_id.empty());
}

std::string rounded_age(base::milliseconds age)
{
    return base::format_duration(std::chrono::round<std::chrono::seconds>(age));
}

/// Empty if nothing that is known of the node contradicts its host.
std::string contradiction(health::Snapshot const& snapshot, health::Node const& node, HostAnswer const& answer)
{
    auto const& found = *answer.identity;
    // A node that was reset has a new ID, and reports it. One that reports none must have that of another node.
    auto const has_id = [&](health::Node const& one) { return one.cluster_id == found.cluster_id; };
    auto const lacks_id = [](health::Node const& one) { return one.cluster_id.empty(); };
    bool const other_cluster = !lacks_id(node) ? !has_id(node)
                                               : !node.up() && std::ranges::none_of(snapshot.nodes, has_id) &&
                                                     !std::ranges::all_of(snapshot.nodes, lacks_id);
    if (!found.cluster_id.empty() && other_cluster) {
        return "it has another cluster ID";
    }
    if (!node.up() || !node.uptime) {
        return {};
    }
    constexpr auto k_margin = 5s;
    auto const ahead = found.uptime - *node.uptime;
    if (ahead < -k_margin || ahead > answer.took + 2 * found.statistics_interval + k_margin) {
        return fmt::format("it has run for {}, not {}", rounded_age(found.uptime), rounded_age(*node.uptime));
    }
    return {};
}

HostAnswer ask_for_identity(runner::Runner& runner, IdentityQuestion const& question, std::size_t index,
                            base::Stop const& stop)
{
    constexpr auto k_reach_time = 45s; // a host that is gone must not use up the time that the tools may need
    HostAnswer answer{.node = question.names[index]};
    try {
        auto const status = runner.status(
            answer.node, std::min(question.deadline, std::chrono::steady_clock::now() + k_reach_time), stop);
        answer.process_runs = status.process == runner::ProcessState::running;
        // It may have been started in a way that the runner does not know. But on a wiped host, the tools would leave a
        // new Erlang cookie.
        auto const& nodes = question.snapshot.nodes;
        if (!answer.process_runs && (index >= nodes.size() || !reports_identity(nodes[index]))) {
            return answer;
        }
        if (status.uptime && !runner.lack_of_memory(answer.node, question.deadline, stop).empty()) {
            // The age of its container has to do. A start script may have run for a minute before the node.
            answer.identity = {.uptime = *status.uptime, .statistics_interval = 30s};
            return answer;
        }
        auto const finished = runner.run(answer.node, runner::question(identity_command(), question.deadline), stop);
        answer.identity = finished.status == 0 ? parse_identity(finished.output) : std::nullopt;
        answer.problem = answer.identity ? "" : "rabbitmqctl: " + runner::complaint_in(finished);
    } catch (base::Error const& error) {
        answer.problem = error.code() == base::ExitCode::timeout ? "no answer in time" : error.what();
        if (answer.problem.starts_with(answer.node + ": ")) {
            answer.problem.erase(0, answer.node.size() + 2);
        }
    }
    return answer;
}

} // namespace

std::vector<std::string> identity_command()
{
    return erlang::eval_command(erlang::k_identity);
}

std::optional<NodeIdentity> parse_identity(std::string_view output)
{
    // {61234,5000,<<"rabbitmq-cluster-id-abc">>}, on several lines if it is long
    std::istringstream text{std::string(output.substr(std::min(output.find('{'), output.size())))};
    char brace = 0;
    char comma = 0;
    std::int64_t uptime = 0;
    std::int64_t interval = 0;
    if (!(text >> brace >> uptime >> comma >> interval)) {
        return std::nullopt;
    }
    auto const id = output.substr(std::min(output.find("rabbitmq-cluster-id-"), output.size()));
    return NodeIdentity{.uptime = base::milliseconds(uptime),
                        .statistics_interval = base::milliseconds(interval),
                        .cluster_id = std::string(id.substr(0, id.find('"')))};
}

IdentityVerdict judge_identity(health::Snapshot const& snapshot, std::vector<HostAnswer> const& answers, Proof proof)
{
    bool proven = false;
    bool serves = false;
    HostAnswer const* silent = nullptr;
    std::optional<IdentityVerdict> foreign;
    for (std::size_t i = 0; i < answers.size(); ++i) {
        auto const& answer = answers[i];
        auto const node = i < snapshot.nodes.size() ? snapshot.nodes[i] : health::Node{};
        if (answer.identity) {
            if (auto reason = contradiction(snapshot, node, answer); !reason.empty()) {
                foreign = foreign.value_or(IdentityVerdict{IdentityKind::foreign, answer.node, std::move(reason)});
                continue;
            }
            proven = proven || (reports_identity(node) && (node.uptime || !answer.identity->cluster_id.empty()));
            serves = serves || !answer.identity->cluster_id.empty();
        } else if (silent == nullptr && reports_identity(node) && (answer.process_runs || proof == Proof::each)) {
            silent = &answer;
        }
    }
    if (foreign && (proof != Proof::one || !proven)) {
        return *foreign;
    }
    if (silent != nullptr && (proof == Proof::each || !proven)) {
        return {.kind = IdentityKind::silent, .node = silent->node, .reason = silent->problem};
    }
    return {.kind = proven   ? IdentityKind::confirmed
                    : serves ? IdentityKind::unconfirmed
                             : IdentityKind::no_node_serves};
}

std::vector<HostAnswer> ask_hosts(runner::Runner& runner, IdentityQuestion const& question, base::Clock const& clock,
                                  base::Stop const& stop)
{
    auto const began = clock.now() - question.snapshot.took;
    std::vector<std::future<HostAnswer>> pending;
    pending.reserve(question.names.size());
    for (std::size_t i = 0; i < question.names.size(); ++i) {
        pending.push_back(std::async(std::launch::async, [&, i] {
            auto answer = ask_for_identity(runner, question, i, stop);
            answer.took = std::chrono::ceil<base::milliseconds>(clock.now() - began);
            return answer;
        }));
    }
    std::vector<HostAnswer> answers;
    answers.reserve(pending.size());
    for (auto& answer : pending) {
        answers.push_back(answer.get());
    }
    return answers;
}

} // namespace rmqha::maintenance
