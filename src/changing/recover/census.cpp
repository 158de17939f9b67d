#include "recover/census.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/first_few.hpp"
#include "base/json.hpp"
#include "erlang/eval.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace rmqha::recover {
namespace {

using GroupKind = ReplicaGroup::Kind;

Replica replica_in(nlohmann::json const& member)
{
    using State = Replica::State;
    static std::map<std::string, State> const states{
        {"unknown", State::unknown},          {"stopped", State::stopped}, {"syncing", State::syncing},
        {"receive_snapshot", State::syncing}, {"recover", State::syncing}, {"recovered", State::syncing},
        {"follower", State::follower},        {"leader", State::leader}};
    auto const state = states.find(member.at("state").get<std::string>());
    Replica replica{.node = member.at("node").get<std::string>(),
                    .state = state == states.end() ? State::electing : state->second};
    if (member.contains("term")) {
        replica.position.emplace(member.at("term").get<std::uint64_t>(), member.at("index").get<std::uint64_t>());
    }
    if (auto const messages = member.find("messages"); messages != member.end() && messages->is_number_unsigned()) {
        replica.messages = messages->get<std::uint64_t>();
    }
    replica.is_lost = member.value("lost", false);
    replica.pending = member.value("pending", std::uint64_t{0});
    return replica;
}

/// `row`: vhost, name, shape, mirrors, the node of a classic queue, its state; and, if the queue has answered, its
/// messages, the persistent ones, and its consumers.
QueueDetails details_in(nlohmann::json const& row, nlohmann::json const& shape, ReplicaGroup const& queue)
{
    auto const keys = shape.at("keys").get<std::set<std::string>>();
    bool const is_stream = queue.kind == GroupKind::stream;
    QueueDetails details{.definition = shape.at("definition").get<std::string>(),
                         .has_consumers = row.size() > 8 && row.at(8) != 0,
                         .is_temporary = shape.at("auto_delete").get<bool>() || keys.contains("expires"),
                         .has_retention = is_stream ? keys.contains("max-age") || keys.contains("max-length-bytes")
                                                    : keys.contains("message-ttl"),
                         .mirrors = row.at(3).get<std::size_t>(),
                         .wanted_mirrors =
                             queue.kind == GroupKind::classic ? shape.at("mirrors").get<std::size_t>() : 0};
    if (row.size() > 8 && row.at(6).is_number()) {
        details.messages = row.at(6).get<std::uint64_t>();
        details.transient = *details.messages - std::min(*details.messages, row.at(7).get<std::uint64_t>());
    }
    for (auto const& member : queue.members) {
        if (is_stream && member.state == Replica::State::leader) {
            details.messages = member.messages;
        }
    }
    return details;
}

QueueKey key_in(nlohmann::json const& row, std::size_t name = 1)
{
    return {row.at(0).get<std::string>(), row.at(name).get<std::string>()};
}

void add_details(Census& census, nlohmann::json const& answer)
{
    auto& groups = census.groups;
    std::map<QueueKey, std::size_t> places;
    for (std::size_t i = 0; i < groups.size(); ++i) {
        places[groups[i].key()] = i;
    }
    for (auto const& row : answer.at("details")) {
        auto const key = key_in(row);
        if (row.at(4).is_string()) {
            if (places.try_emplace(key, groups.size()).second) {
                groups.push_back({.kind = GroupKind::classic, .vhost = key.first, .name = key.second});
            }
            groups[places[key]].members = {replica_in({{"node", row.at(4)}, {"state", row.at(5)}})};
        }
        if (places.contains(key)) {
            auto& queue = groups[places[key]];
            queue.details = details_in(row, answer.at("shapes").at(row.at(2).get<std::size_t>()), queue);
        } else {
            ++census.plugin_queues;
        }
    }
}

void add_bindings(Census& census, nlohmann::json const& answer)
{
    std::map<QueueKey, std::string> exchanges;
    for (auto const& row : answer.at("exchanges")) {
        exchanges[key_in(row)] = row.at(2).get<std::string>();
    }
    std::map<QueueKey, std::set<Binding>> bindings;
    for (auto const& row : answer.at("bindings")) {
        if (auto const from = exchanges.find(key_in(row, 2)); from != exchanges.end() && !from->first.second.empty()) {
            bindings[key_in(row)].insert({.exchange = from->first.second,
                                          .exchange_definition = from->second,
                                          .key_and_arguments = row.at(3).get<std::string>()});
        }
    }
    for (auto& group : census.groups) {
        auto const& own = bindings[group.key()];
        group.details.bindings.assign(own.begin(), own.end());
    }
    census.has_bindings = answer.at("bindings").is_array();
}

ReplicaGroup group_in(nlohmann::json const& entry)
{
    static std::map<std::string, GroupKind> const kinds{
        {"metadata", GroupKind::metadata}, {"coordinator", GroupKind::coordinator}, {"quorum", GroupKind::quorum},
        {"stream", GroupKind::stream},     {"classic", GroupKind::classic},         {"service", GroupKind::service}};
    ReplicaGroup group{.kind = kinds.at(entry.at("kind").get<std::string>()),
                       .vhost = entry.value("vhost", ""),
                       .name = entry.value("name", "")};
    if (auto const size = entry.find("size"); size != entry.end() && size->is_number_unsigned()) {
        group.declared_size = size->get<std::size_t>();
    }
    for (auto const& member : entry.at("members")) {
        group.members.push_back(replica_in(member));
    }
    return group;
}

} // namespace

Replica const* ReplicaGroup::on(std::string const& node) const
{
    auto const found = std::ranges::find(members, node, &Replica::node);
    return found == members.end() ? nullptr : &*found;
}

ReplicaGroup const* Census::find(ReplicaGroup::Kind kind) const
{
    auto const found = std::ranges::find(groups, kind, &ReplicaGroup::kind);
    return found == groups.end() ? nullptr : &*found;
}

bool ReplicaGroup::has_leader() const
{
    return std::ranges::contains(members, Replica::State::leader, &Replica::state);
}

std::map<QueueKey, ReplicaGroup const*> Census::queues() const
{
    std::map<QueueKey, ReplicaGroup const*> found;
    for (auto const& group : groups) {
        if (group.is_queue()) {
            found[group.key()] = &group;
        }
    }
    return found;
}

std::set<QueueKey> Census::without_synced_mirror() const
{
    std::set<QueueKey> found;
    for (auto const& queue : unsynced) {
        if (!queue.has_synced_mirror) {
            found.emplace(queue.vhost, queue.name);
        }
    }
    return found;
}

std::string labels_of(std::vector<ReplicaGroup const*> const& groups)
{
    std::vector<std::string> labels;
    std::ranges::transform(groups, std::back_inserter(labels), [](auto const* group) { return label_of(*group); });
    return base::first_few(labels, 3);
}

std::string label_of(ReplicaGroup const& group)
{
    if (group.kind == GroupKind::service) {
        return fmt::format(R"(the Raft group "{}")", group.name);
    }
    if (!group.is_queue()) {
        return group.kind == GroupKind::metadata ? "the metadata store" : "the stream coordinator";
    }
    return fmt::format(R"({} "{}" in vhost "{}")", group.kind == GroupKind::stream ? "stream" : "queue", group.name,
                       group.vhost);
}

Census parse_census(std::string_view output)
{
    auto const text = erlang::marked_answer(output, "census");
    try {
        auto const answer = base::required_json<nlohmann::json>(text);
        Census census{.groups = {},
                      .has_queues = answer.at("has_queues").get<bool>(),
                      .can_force = answer.at("can_force").get<bool>(),
                      .missing_functions = answer.value("missing", std::vector<std::string>{})};
        for (auto const& entry : answer.at("groups")) {
            census.groups.push_back(group_in(entry));
        }
        if (answer.contains("details")) {
            add_details(census, answer);
            add_bindings(census, answer);
        }
        census.has_delayed_exchanges = answer.value("has_delayed", false);
        census.members = answer.value("members", census.members);
        census.down_vhosts = answer.value("down_vhosts", census.down_vhosts);
        for (auto const& entry : answer.value("unsynced", nlohmann::json::array())) {
            auto& queue =
                census.unsynced.emplace_back(UnsyncedQueue{.vhost = entry.at("vhost").get<std::string>(),
                                                           .name = entry.at("name").get<std::string>(),
                                                           .has_synced_mirror = entry.at("synced").get<bool>()});
            if (entry.value("messages", nlohmann::json()).is_number_unsigned()) {
                queue.messages = entry.at("messages").get<std::uint64_t>();
                queue.bytes = entry.at("message_bytes").get<std::uint64_t>();
            }
        }
        return census;
    } catch (std::exception const&) { // JSON of another form, or an unknown kind
        throw base::Error(base::ExitCode::unavailable, "cannot read the answer of rabbitmqctl eval");
    }
}

Census take_census(runner::Runner& runner, std::vector<std::string> const& nodes, CensusDepth depth,
                   base::TimePoint deadline, base::Stop const& stop)
{
    auto const job = runner::question(census_command(nodes, depth), deadline);
    return parse_census(runner::run_well(runner, nodes.front(), job, stop));
}

Census take_inventory(runner::Runner& runner, std::string const& node, base::TimePoint deadline, base::Stop const& stop)
{
    auto const job = runner::question(census_command({}, CensusDepth::inventory), deadline);
    return parse_census(runner::run_well(runner, node, job, stop));
}

} // namespace rmqha::recover
