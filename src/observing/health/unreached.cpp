#include "health/unreached.hpp"

#include "base/advice.hpp"
#include "base/secret_source.hpp"
#include "health/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::health {

std::optional<base::Error> why_not_reached(Snapshot const& snapshot)
{
    using Outcome = Asked::Outcome;
    if (snapshot.tunnel_failure) {
        return snapshot.tunnel_failure;
    }
    bool answered = false;
    bool alive = false;
    bool denied = false;
    bool in_time = false;
    std::vector<std::pair<std::string, std::string>> reasons; // and who has it
    base::Advice hint;
    std::set<base::ExitCode> codes;
    for (Node const& node : snapshot.nodes) {
        if (node.address.empty()) {
            continue; // a member that nobody configured was not asked
        }
        for (Asked const* asked : {&node.amqp, &node.management}) {
            answered = answered || asked->answered();
            denied = denied || asked->outcome == Outcome::denied;
        }
        alive = alive || node.metrics.answered();
        in_time = in_time || (node.amqp.outcome != Outcome::silent && node.amqp.outcome != Outcome::timed_out);
        bool const by_management = node.management.outcome == Outcome::denied && node.amqp.outcome != Outcome::denied;
        hint = hint.empty() ? node.amqp.hint : hint;
        codes.insert(node.amqp.code);
        auto const& why = by_management ? node.management.reason : node.amqp.reason;
        auto const same =
            std::find_if(reasons.begin(), reasons.end(), [&](auto const& reason) { return reason.first == why; });
        if (same != reasons.end()) {
            same->second += ", " + node.address;
        } else {
            reasons.emplace_back(why, node.address);
        }
    }
    if (answered || (alive && !denied)) {
        return std::nullopt;
    }
    std::vector<std::string> told;
    for (auto const& [reason, who] : reasons) {
        // The reason first: where there is little room, the addresses are cut off.
        told.push_back(fmt::format("{} ({})", reason.substr(0, reason.find_last_not_of('.') + 1), who));
    }
    std::string const why = fmt::format("{}", fmt::join(told, "; "));
    if (denied) {
        return base::Error(base::ExitCode::denied, fmt::format("access denied on all nodes: {}", why),
                           hint == base::k_token_hint
                               ? hint
                               : "Set the login with --user and --password-file, or RMQHA_PASSWORD.");
    }
    auto const code = !in_time            ? base::ExitCode::timeout
                      : codes.size() == 1 ? *codes.begin()
                                          : base::ExitCode::unavailable;
    auto const whom = snapshot.nodes.size() == 1 ? "the node" : fmt::format("any of {} nodes", snapshot.nodes.size());
    return base::Error(code, fmt::format("cannot reach {}: {}", whom, why),
                       hint.empty()
                           ? "Check the addresses in --node or the context. If all nodes are down, start them: " +
                                 base::command("rmqha failover recover --cluster")
                           : hint)
        .at_unreached(snapshot.nodes.empty() ? "" : snapshot.nodes.front().address);
}

void fail_unless_reached(Snapshot const& snapshot)
{
    if (auto const why = why_not_reached(snapshot)) {
        throw base::Error(*why);
    }
}

Finding not_checked(base::Error const& error, std::vector<Check> const& checks)
{
    Finding finding{"NOT-CHECKED", Severity::unknown, k_check_itself, error.what(), error.hint(), "check"};
    auto const codes = codes_of(checks);
    finding.also.assign(codes.begin(), codes.end());
    return finding;
}

Finding unreached(base::Error const& error, Snapshot const& snapshot, Severity severity,
                  std::vector<Check> const& checks)
{
    auto finding = not_checked(error, checks);
    if (error.code() != base::ExitCode::denied && !snapshot.tunnel_failure) {
        finding.code = "UNREACHABLE";
        finding.object = "cluster";
        finding.severity = severity;
    }
    return finding;
}

} // namespace rmqha::health
