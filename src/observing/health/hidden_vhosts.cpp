#include "health/hidden_vhosts.hpp"

#include "base/encoding.hpp"
#include "health/members.hpp"
#include "management/vhost_access.hpp"

#include <algorithm>
#include <optional>

namespace rmqha::health {
namespace {

using management::Problem;
namespace path = management::path;

/// Those of `vhosts` that the user may not see into. What is gone is not hidden. Where none is known to be, but of some
/// nobody told, that is the problem. Throws Interrupted.
management::Answer<std::set<std::string>> hidden_among(std::vector<std::string> const& vhosts, Asker& asker)
{
    std::set<std::string> hidden;
    std::optional<Problem> unknown;
    std::vector<std::string> paths;
    for (auto const& vhost : vhosts) {
        paths.push_back(management::access_probe(base::percent_encoded(vhost)));
    }
    std::vector<std::string> not_found;
    asker.ask_each(paths, [&](std::size_t i, http::Result const& result) {
        auto const policies = management::read_policies(result);
        auto const* const problem = problem_of(policies);
        if (problem == nullptr) {
            return;
        }
        if (problem->kind == Problem::Kind::not_supported) {
            not_found.push_back(vhosts[i]);
        } else if (problem->kind == Problem::Kind::permission) {
            hidden.insert(vhosts[i]);
        } else if (!unknown) {
            unknown = *problem;
        }
    });
    if (!not_found.empty()) {
        auto const listed = management::read_vhosts(asker.ask({path::k_vhosts}).front());
        std::ranges::copy_if(not_found, std::inserter(hidden, hidden.end()), [&](std::string const& vhost) {
            return asker.who() == nullptr ||
                   management::may_be_hidden(*asker.who(), base::percent_encoded(vhost), listed);
        });
    }
    if (hidden.empty() && unknown) {
        return *unknown;
    }
    return hidden;
}

} // namespace

management::Answer<std::set<std::string>> hidden_vhosts(Asker& asker, http::Result const& listed,
                                                        std::set<std::string> const& seen)
{
    if (asker.has_tag("administrator")) {
        return std::set<std::string>{};
    }
    if (asker.who() == nullptr) {
        return asker.nobody();
    }
    if (!asker.has_tag("monitoring")) {
        return Problem{Problem::Kind::permission, "user lacks the monitoring tag"};
    }
    auto const vhosts = management::read_vhosts(listed);
    if (auto const* const problem = problem_of(vhosts)) {
        return *problem;
    }
    std::vector<std::string> names;
    for (auto const& vhost : *value_of(vhosts)) {
        if (!seen.contains(vhost.name)) {
            names.push_back(vhost.name);
        }
    }
    return hidden_among(names, asker);
}

void ask_for_hidden_vhosts(Answers& answers, CollectOptions const& options, http::Transport& transport,
                           base::Stop const& stop)
{
    auto& cluster = answers.cluster;
    auto const* const queues = cluster.queues ? value_of(*cluster.queues) : nullptr;
    Asker asker(answers, options, transport, stop);
    if (queues == nullptr || asker.has_tag("administrator")) {
        return;
    }
    std::set<std::string> vhosts;
    std::uint64_t anywhere = 0; // what nodes count that do not tell where: before RabbitMQ 3.10
    auto const running = running_members(answers.nodes);
    std::size_t uncounted = running.empty() ? answers.nodes.size() : running.size(); // while a node hangs, nobody tells
    for (NodeAnswers const& node : answers.nodes) {
        auto const* const metrics = value_of(node.metrics);
        bool const counts = value_of(node.depths) != nullptr || (metrics != nullptr && metrics->queues);
        uncounted -= counts && uncounted > 0 ? 1U : 0U;
        if (auto const* const depths = value_of(node.depths)) {
            for (auto const& [queue, depth] : *depths) {
                vhosts.insert(queue.first);
            }
        } else if (counts) {
            anywhere += *metrics->queues;
        }
    }
    std::set<std::string> seen;
    for (auto const& queue : *queues) {
        seen.insert(queue.vhost);
        vhosts.erase(queue.vhost);
    }
    if (uncounted > 0 && one_hangs(answers.nodes)) {
        cluster.hidden_vhosts = kept_waiting();
    } else if (uncounted > 0 || anywhere > queues->size()) {
        cluster.hidden_vhosts = hidden_vhosts(asker, asker.ask({path::k_vhosts}).front(), seen);
    } else if (!vhosts.empty()) {
        cluster.hidden_vhosts = hidden_among({vhosts.begin(), vhosts.end()}, asker);
    }
}

} // namespace rmqha::health
