#include "recover/decision.hpp"

#include <fmt/format.h>

#include <array>

namespace rmqha::recover {
namespace {

using runner::Act;
using runner::ProcessState;
using Words = std::vector<std::string>;

/// Either one's cookie will do for such nodes.
bool are_stopped_peers(Node const& one, Node const& other)
{
    return !one.serves && !other.serves &&
           (contains(one.members, other.name) || contains(other.members, one.name) ||
            (one.cluster_id && one.cluster_id == other.cluster_id));
}

} // namespace

Node const* cookie_model(Facts const& facts)
{
    using Votes = std::array<std::size_t, 4>; // from the weightiest: see `rank`
    std::map<std::string, std::pair<Votes, Node const*>> groups;
    for (auto const& node : facts.nodes) {
        if (!node.cookie.empty()) {
            auto const rank = (classify(facts, node).lacks_cluster_data() ? 2U : 0U) + (node.serves ? 0U : 1U);
            ++groups.try_emplace(node.cookie, Votes{}, &node).first->second.first.at(rank);
        }
    }
    Node const* model = nullptr;
    Votes most{};
    for (auto const& [cookie, group] : groups) {
        auto const& [votes, node] = group;
        if (votes > most) {
            model = node;
            most = votes;
        } else if (votes == most && model != nullptr && !are_stopped_peers(*node, *model)) {
            model = nullptr;
        }
    }
    return model;
}

std::optional<Step> cookie_step(Facts const& facts, Node const& node)
{
    auto const* const model = cookie_model(facts);
    if (model == nullptr || !node.needs_cookie_of(*model)) {
        return std::nullopt;
    }
    Step step{.code = "cookie",
              .node = node.name,
              .reason = node.cookie.empty() ? "has no Erlang cookie"
                                            : fmt::format("different Erlang cookie from {}", model->name),
              .loss = node.cookie.empty() ? "" : fmt::format("the current Erlang cookie of {}", node.name),
              .commands = {}};
    // One that its peers see running was started with theirs: only its own tools cannot reach it.
    bool const seen = facts.is_seen_running(node.name);
    if (node.is_active() && !seen) {
        step.commands.push_back({node.name, Act::stop});
    }
    bool const offline = node.process == ProcessState::stopped || !seen;
    add_cookie(step.commands, node, model->name, model->cookie);
    for (auto& command : step.commands) {
        command.offline = offline;
    }
    return step;
}

void add_cookie(std::vector<Command>& commands, Node const& node, std::string const& of, std::string const& cookie)
{
    // Beside the old one, of the same owner, and then in its place: an empty file would keep the node from starting.
    auto const& file = node.places.cookie;
    auto const fresh = file + ".new";
    if (node.lacks_cookie) {
        commands.push_back({node.name, Words{"install", "-m", "600", "/dev/null", fresh}});
        commands.push_back({node.name, Words{"chown", (node.owner.empty() ? "rabbitmq" : node.owner) + ":", fresh}});
    } else {
        commands.push_back({node.name, Words{"cp", "-fp", file, fresh}});
    }
    commands.push_back({node.name, Words{"chmod", "600", fresh}});
    commands.push_back({node.name, Words{"dd", "of=" + fresh, "conv=fsync", "status=none"}, of, cookie});
    commands.push_back({node.name, Words{"chmod", "400", fresh}});
    commands.push_back({node.name, Words{"mv", "-fT", fresh, file}});
}

} // namespace rmqha::recover
