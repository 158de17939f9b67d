#include "setup/plugins.hpp"

#include "base/advice.hpp"
#include "policy/requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace rmqha::setup {
namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 6> k_exchange_plugins{{
    {"x-consistent-hash", "rabbitmq_consistent_hash_exchange"},
    {"x-delayed-message", "rabbitmq_delayed_message_exchange"},
    {"x-jms-topic", "rabbitmq_jms_topic_exchange"},
    {"x-modulus-hash", "rabbitmq_sharding"},
    {"x-random", "rabbitmq_random_exchange"},
    {"x-recent-history", "rabbitmq_recent_history_exchange"},
}};

base::Advice way_to(std::string_view plugin)
{
    return "Enable it on every node: " + base::command("rabbitmq-plugins enable {}", plugin);
}

/// Whether it may be there: "federation", also as a part of others: rabbitmq_federation_management brings it with it.
bool has_plugin(Abilities const& abilities, std::string_view word)
{
    return abilities.plugins.empty() ||
           std::ranges::any_of(abilities.plugins, [&](std::string const& name) { return name.contains(word); });
}

/// The plugin that a parameter's component or a policy's key is of; empty: none that is known.
std::string_view plugin_word(std::string_view name)
{
    return name == "shovel" ? "shovel" : name.starts_with("federation-upstream") ? "federation" : "";
}

class Refuser {
public:
    Refuser(Plan& plan, Abilities const& abilities) : m_plan(plan), m_abilities(abilities) {}

    void refuse(std::vector<policy::Change>& policies)
    {
        std::erase_if(m_plan.changes, [this](Change const& change) {
            return change.action != Action::remove && (lacks_plugin(change.after) || lacks_exchange(change.after.id));
        });
        std::erase_if(policies, [this](policy::Change const& change) {
            return change.kind != policy::ChangeKind::remove &&
                   std::ranges::any_of(change.after.definition, [&](auto const& key) {
                       return lacks(plugin_word(key.first), policy::title_of(change.after));
                   });
        });
    }

private:
    bool lacks(std::string_view word, std::string const& title)
    {
        if (word.empty() || has_plugin(m_abilities, word)) {
            return false;
        }
        auto const plugin = fmt::format("rabbitmq_{}", word);
        m_plan.obstacles.push_back({title, fmt::format("the plugin {} is not enabled", plugin), way_to(plugin)});
        return true;
    }

    bool lacks_plugin(Object const& object)
    {
        if (object.id.kind == Kind::parameter) {
            return lacks(plugin_word(object.id.names.front()), title_of(object.id));
        }
        auto const found = object.id.kind == Kind::exchange ? object.fields.find("type") : object.fields.end();
        if (found == object.fields.end() || found->second.size() < 2) {
            return false;
        }
        auto const type = found->second.substr(1, found->second.size() - 2); // of JSON text
        if (m_abilities.exchange_types.empty() || m_abilities.exchange_types.contains(type)) {
            return false;
        }
        auto const* const known =
            std::ranges::find(k_exchange_plugins, type, &decltype(k_exchange_plugins)::value_type::first);
        m_plan.obstacles.push_back({title_of(object.id), fmt::format("this broker has no exchange type \"{}\"", type),
                                    known == k_exchange_plugins.end()
                                        ? "Enable the plugin that has it on every node, or correct the type."
                                        : way_to(known->second)});
        m_refused.emplace(object.id.vhost, object.id.names.front());
        return true;
    }

    /// Exchanges come before what needs them.
    bool lacks_exchange(Identity const& id)
    {
        auto const refused = [&](std::string const& name) { return m_refused.contains({id.vhost, name}); };
        bool const lacking = id.kind == Kind::binding &&
                             (refused(id.names.at(0)) || (id.names.at(1) == "exchange" && refused(id.names.at(2))));
        if (lacking) {
            m_plan.obstacles.push_back(
                {title_of(id), "its exchange cannot be declared", "Run the same command again later."});
        }
        return lacking;
    }

    Plan& m_plan;
    Abilities const& m_abilities;
    std::set<std::pair<std::string, std::string>> m_refused; ///< exchanges, by vhost and name
};

} // namespace

void refuse_without_plugins(Plan& plan, std::vector<policy::Change>& policies, Abilities const& abilities)
{
    Refuser(plan, abilities).refuse(policies);
}

} // namespace rmqha::setup
