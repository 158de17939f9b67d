#include "recover/inventory_file.hpp"

#include "base/file.hpp"
#include "base/json.hpp"
#include "base/units.hpp"

#include <nlohmann/json.hpp>

#include <array>

namespace rmqha::recover {
namespace {

// The words of the file, in the order of their enums.
constexpr std::array k_stored_types{"metadata", "coordinator", "quorum", "stream", "classic"};
constexpr std::array k_stored_states{"unknown", "stopped", "electing", "syncing", "follower", "leader"};
constexpr std::array k_stored_sources{"disk", "later", "before"};
constexpr std::array k_stored_losses{"queue", "copy", "messages"};

char const* word_for(auto value, auto const& words)
{
    return words.at(static_cast<std::size_t>(value));
}

template <typename Enum>
Enum value_for(nlohmann::json const& word, auto const& words)
{
    std::size_t index = 0;
    while (word != words.at(index)) { // throws after the last
        ++index;
    }
    return static_cast<Enum>(index);
}

nlohmann::json entry_json(Inventory::Entry const& entry)
{
    auto const& details = entry.queue.details;
    nlohmann::json json;
    json["vhost"] = entry.queue.vhost;
    json["name"] = entry.queue.name;
    json["type"] = word_for(entry.queue.kind, k_stored_types);
    json["source"] = word_for(entry.source, k_stored_sources);
    json["definition"] = details.definition;
    json["transient"] = details.transient;
    json["has_consumers"] = details.has_consumers;
    json["is_temporary"] = details.is_temporary;
    json["has_retention"] = details.has_retention;
    json["mirrors"] = details.mirrors;
    for (auto const& member : entry.queue.members) {
        json["replicas"][member.node] = word_for(member.state, k_stored_states);
    }
    for (auto const& binding : details.bindings) {
        json["bindings"].push_back(
            std::array{binding.exchange, binding.exchange_definition, binding.key_and_arguments});
    }
    if (details.messages) {
        json["messages"] = *details.messages;
    }
    if (entry.loss) {
        json["loss"] = word_for(*entry.loss, k_stored_losses);
    }
    return json;
}

Inventory::Entry entry_in(nlohmann::json const& json)
{
    Inventory::Entry entry{.queue = {.kind = value_for<ReplicaGroup::Kind>(json.at("type"), k_stored_types),
                                     .vhost = json.at("vhost").get<std::string>(),
                                     .name = json.at("name").get<std::string>(),
                                     .details = {.definition = json.at("definition").get<std::string>(),
                                                 .transient = json.at("transient").get<std::uint64_t>(),
                                                 .has_consumers = json.at("has_consumers").get<bool>(),
                                                 .is_temporary = json.at("is_temporary").get<bool>(),
                                                 .has_retention = json.at("has_retention").get<bool>(),
                                                 .mirrors = json.at("mirrors").get<std::size_t>()}},
                           .source = value_for<Inventory::Source>(json.at("source"), k_stored_sources)};
    for (auto const& [node, state] : json.at("replicas").items()) {
        entry.queue.members.push_back({.node = node, .state = value_for<Replica::State>(state, k_stored_states)});
    }
    if (entry.queue.members.empty()) {
        throw std::out_of_range("a queue without replicas");
    }
    for (auto const& [exchange, definition, rest] : json.value("bindings", std::vector<std::array<std::string, 3>>{})) {
        entry.queue.details.bindings.push_back(
            {.exchange = exchange, .exchange_definition = definition, .key_and_arguments = rest});
    }
    if (json.contains("messages")) {
        entry.queue.details.messages = json.at("messages").get<std::uint64_t>();
    }
    if (json.contains("loss")) {
        entry.loss = value_for<Loss>(json.at("loss"), k_stored_losses);
    }
    return entry;
}

std::string served_mark(Node const& node)
{
    return node.life.served ? base::format_time(*node.life.served) : "";
}

} // namespace

InventoryFile::InventoryFile(procedure::World const& world)
    : m_world(world), m_path(world.journal->attachment("inventory.json"))
{
    constexpr auto k_lifetime = std::chrono::hours(24);
    try {
        auto const text = base::read_file(m_path);
        if (!text) {
            return;
        }
        auto const json = base::required_json<nlohmann::json>(*text);
        if (base::parse_time(json.at("time").get<std::string>()) < world.clock.wall() - k_lifetime) {
            return;
        }
        Inventory stored{.has_begun = true,
                         .is_listed = json.at("is_listed").get<bool>(),
                         .has_bindings = json.at("has_bindings").get<bool>()};
        for (auto const& one : json.at("queues")) {
            auto const entry = entry_in(one);
            stored.queues.emplace(entry.queue.key(), entry);
        }
        m_began = json.at("began").get<std::string>();
        if (json.contains("down")) {
            m_down = json.at("down").get<std::map<std::string, std::string>>();
        }
        m_inventory = std::move(stored);
        m_is_continued = true;
    } catch (std::exception const&) { // no reason to refuse a recovery
        m_is_damaged = m_inventory.has_begun = true;
    }
}

void InventoryFile::record(Facts const& facts, Step const& step)
{
    m_is_taken_over = true;
    add_step(m_inventory, facts, step);
    auto const now = base::format_time(m_world.clock.wall());
    m_began = m_began.empty() ? now : m_began;
    nlohmann::json json{{"schema_version", 1},
                        {"began", m_began},
                        {"time", now},
                        {"is_listed", m_inventory.is_listed},
                        {"has_bindings", m_inventory.has_bindings},
                        {"queues", nlohmann::json::array()}};
    json["down"] = nlohmann::json::object();
    for (auto const& node : facts.nodes) {
        if (!node.serves || procedure::nodes_stopped_by(step).contains(node.name)) {
            json["down"][node.name] = served_mark(node);
        }
    }
    for (auto const& [key, entry] : m_inventory.queues) {
        json["queues"].push_back(entry_json(entry));
    }
    base::write_file(m_path, base::json_text(json));
}

/// Each node that was down has served since, and one is in trouble again.
bool InventoryFile::is_of_earlier_incident(Facts const& facts) const
{
    auto const has_served = [&](Node const& node) {
        auto const before = m_down->find(node.name);
        return before == m_down->end() || node.serves || (node.life.served && served_mark(node) != before->second);
    };
    return m_down && std::ranges::all_of(facts.nodes, has_served) &&
           (is_partitioned(facts) || !std::ranges::all_of(facts.nodes, &Node::serves));
}

/// Clients have gone on declaring and deleting queues since the earlier run. Those that it has deleted are still owed.
void InventoryFile::take_over(Facts const& facts)
{
    Inventory fresh;
    add_step(fresh, facts, {});
    if (is_of_earlier_incident(facts)) {
        std::erase_if(m_inventory.queues, [&](auto const& one) {
            return one.second.loss != Loss::queue || fresh.queues.contains(one.first);
        });
        m_inventory.has_begun = !m_inventory.queues.empty();
        m_inventory.is_listed = m_is_continued = false;
        m_began.clear();
    } else if (m_inventory.is_listed && fresh.is_listed) {
        m_inventory.queues.merge(fresh.queues);
    }
}

void InventoryFile::update(Facts& facts)
{
    if (m_is_continued && !std::exchange(m_is_taken_over, true)) {
        take_over(facts);
    }
    if (m_inventory.has_begun && !m_inventory.is_listed && facts.census) {
        record(facts, {});
    }
    add_expectations(facts, m_inventory);
}

std::optional<Comparison> InventoryFile::close(Facts const& facts, LostQueues lost)
{
    auto comparison = m_inventory.has_begun ? std::optional(compare(m_inventory, facts, lost)) : std::nullopt;
    if (comparison && m_is_continued) {
        comparison->since = m_began;
    }
    if (comparison && m_is_damaged) {
        comparison->gaps.emplace_back("the inventory of an earlier run could not be read");
    }
    discard();
    return comparison;
}

void InventoryFile::discard()
{
    std::error_code ignored;
    std::filesystem::remove(m_path, ignored);
    m_inventory = {};
    m_began.clear();
    m_is_continued = m_is_damaged = false;
}

} // namespace rmqha::recover
