#include "management/queue_checks.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

namespace rmqha::management {

using nlohmann::json;

Answer<QueueCheck> read_queue_check(http::Result const& result)
{
    constexpr int k_some = 503;
    if (auto problem = problem_in(result, k_some)) {
        return *problem;
    }
    auto const& response = std::get<http::Response>(result);
    json const body = base::parsed_json<json>(response.body);
    if (response.status != k_some) {
        return text(body, "status") == "ok" ? Answer<QueueCheck>(QueueCheck{}) : unreadable("that of a health check");
    }
    json const* const list = member(body, "queues");
    if (list == nullptr || !list->is_array() || list->empty()) { // it says that there are some
        return unreadable("a list of queues");
    }
    QueueCheck check;
    for (json const& item : *list) {
        auto const name = text(item, "name");
        if (name.empty() && text(item, "readable_name").empty()) {
            return unreadable("a list of queues");
        }
        if (text(item, "type") == "process") {
            check.components.push_back(name);
        } else {
            check.queues.emplace(text(item, "virtual_host"), name);
        }
    }
    return check;
}

bool takes_part(RaftMember const& member)
{
    static constexpr std::array<std::string_view, 6> k_states{"leader",   "follower",        "candidate",
                                                              "pre_vote", "await_condition", "receive_snapshot"};
    return std::ranges::contains(k_states, member.state);
}

bool has_vote(RaftMember const& member)
{
    return member.membership.empty() || member.membership == "voter";
}

std::optional<Quorum> quorum_of(std::vector<RaftMember> const& raft)
{
    Quorum quorum;
    for (RaftMember const& member : raft) {
        if (member.state == "unknown" || member.state == "timeout" || member.state == "noconnection") {
            return std::nullopt;
        }
        if (takes_part(member) && has_vote(member)) {
            quorum.online.push_back(member.node);
        }
        if (member.state == "leader") {
            quorum.leader = member.node;
        }
    }
    return raft.empty() ? std::nullopt : std::optional(std::move(quorum));
}

Answer<OnlineMembers> read_online_members(http::Result const& result)
{
    if (auto problem = problem_in(result)) {
        return *problem;
    }
    using Event = json::parse_event_t;
    constexpr int k_in_item = 2; // depth of its keys and values: the list is 0, an item 1
    OnlineMembers members;
    std::string key;
    std::optional<std::vector<std::string>> online;
    auto const look = [&](int depth, Event event, json& parsed) {
        if (event == Event::key && depth == k_in_item) {
            key = parsed.get<std::string>();
        } else if (event == Event::array_end && depth == k_in_item && key == "online") {
            if (!online || parsed.size() < online->size()) {
                online.emplace();
                for (json const& node : parsed) {
                    online->push_back(node.is_string() ? node.get<std::string>() : std::string());
                }
            }
        } else if (event == Event::object_end && depth == 1) {
            if (online && member(parsed, "messages") != nullptr) {
                members[{text(parsed, "vhost"), text(parsed, "name")}] = std::move(*online);
            }
            online.reset();
            return false; // it need not be kept
        }
        return depth <= base::k_deepest_json;
    };
    json const body = json::parse(std::get<http::Response>(result).body, look, false);
    return body.is_array() ? Answer<OnlineMembers>(std::move(members)) : unreadable("a JSON array");
}

} // namespace rmqha::management
