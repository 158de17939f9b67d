#include "health/asker.hpp"

#include "management/batches.hpp"
#include "management/problem.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

namespace rmqha::health {
namespace {

using management::Problem;

http::Fault not_asked(bool any_node, Problem const& nobody)
{
    return any_node ? http::Fault{http::FaultKind::timed_out, "the deadline passed before the request was sent", {}}
                    : http::Fault{http::FaultKind::refused, nobody.reason, {}};
}

} // namespace

std::vector<NodeAnswers const*> speakers_of(std::vector<NodeAnswers> const& nodes)
{
    std::vector<NodeAnswers const*> list;
    for (auto const& node : nodes) {
        if (value_of(node.whoami) != nullptr) {
            list.push_back(&node);
        }
    }
    // Where the cluster is partitioned, the larger side knows best what still serves.
    auto const sees = [](NodeAnswers const* node) {
        auto const* const members = value_of(node->nodes);
        return members != nullptr ? std::ranges::count(*members, true, &management::Node::running) : 0;
    };
    std::ranges::stable_sort(list, std::greater(), [&](NodeAnswers const* node) {
        return std::pair(node->login.asked.answered(), sees(node));
    });
    return list;
}

Problem why_nobody(std::vector<NodeAnswers> const& nodes)
{
    Problem const* said = nullptr; // by a node that runs, if there is one
    for (NodeAnswers const& node : nodes) {
        auto const* const problem = problem_of(node.whoami);
        if (problem == nullptr) {
            continue;
        }
        if (problem->kind == Problem::Kind::permission || problem->kind == Problem::Kind::credentials) {
            return *problem;
        }
        said = said == nullptr || node.login.asked.answered() ? problem : said;
    }
    return {Problem::Kind::unreachable,
            "no management API answered" + (said != nullptr ? ": " + said->reason : std::string())};
}

Asker::Asker(Answers const& answers, CollectOptions const& options, http::Transport& transport, base::Stop const& stop)
    : m_nodes(speakers_of(answers.nodes)),
      m_nobody(why_nobody(answers.nodes)),
      m_options(options),
      m_transport(transport),
      m_stop(stop)
{
}

std::vector<http::Result> Asker::ask(std::vector<std::string> const& paths)
{
    std::vector<http::Result> results(paths.size(), not_asked(!m_nodes.empty(), m_nobody));
    for (std::size_t i = 0; who() != nullptr && i < paths.size(); ++i) {
        if (auto denial = management::denial_of(*who(), paths[i])) {
            results[i] = std::move(*denial);
        }
    }
    for (std::size_t place = 0; place < m_nodes.size(); ++place) {
        auto const now = std::chrono::steady_clock::now();
        if (now >= m_options.deadline) {
            break;
        }
        bool const last = place + 1 == m_nodes.size();
        auto const share = last ? m_options.deadline : now + (m_options.deadline - now) / 2;
        std::vector<std::size_t> open;
        std::vector<http::Request> requests;
        for (std::size_t i = 0; i < paths.size(); ++i) {
            if (std::holds_alternative<http::Fault>(results[i])) {
                open.push_back(i);
                requests.push_back(management::get(m_nodes[place]->node, m_options.access, paths[i]));
            }
        }
        if (open.empty()) {
            break;
        }
        auto answered = m_transport.perform(requests, share, m_stop);
        for (std::size_t i = 0; i < open.size(); ++i) {
            results[open[i]] = std::move(answered[i]);
        }
    }
    return results;
}

void Asker::ask_each(std::vector<std::string> const& paths,
                     std::function<void(std::size_t, http::Result const&)> const& take)
{
    constexpr std::size_t k_at_once = 100;
    management::ask_in_batches(
        paths, k_at_once, [this](std::vector<std::string> const& batch) { return ask(batch); }, take);
}

management::Whoami const* Asker::who() const
{
    return m_nodes.empty() ? nullptr : value_of(m_nodes.front()->whoami);
}

bool Asker::has_tag(char const* tag) const
{
    auto const* const user = who();
    return user != nullptr && std::find(user->tags.begin(), user->tags.end(), tag) != user->tags.end();
}

void add_stream_members(std::vector<management::Queue*> const& queues, Asker& asker)
{
    std::vector<management::Queue*> open;
    std::vector<std::string> paths;
    for (auto* const queue : queues) {
        if (queue->type == "stream" && queue->members.empty()) {
            open.push_back(queue);
            // With its statistics: those have them.
            paths.push_back(management::path_of("/api/queues", queue->vhost, queue->name));
        }
    }
    asker.ask_each(paths, [&](std::size_t i, http::Result const& result) {
        auto const answer = management::read_queue(result);
        if (auto const* const reported = management::value_of(answer)) {
            open[i]->members = reported->members;
            open[i]->online = reported->online;
        }
    });
}

} // namespace rmqha::health
