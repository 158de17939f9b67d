#include "flow/link_collector.hpp"

#include "base/advice.hpp"
#include "flow/answers.hpp"
#include "flow/links.hpp"
#include "flow/missing_links.hpp"

namespace rmqha::flow {

void LinkCollector::ask_for_links()
{
    m_rounds.request(k_shovel_parameters_path, [this](auto const& result) {
        auto const answer = read_shovel_parameters(result, m_cluster.addresses);
        m_defined_shovels = value_of(answer) != nullptr ? *value_of(answer) : std::vector<Link>{};
        m_facts.has_shovel_definitions = value_of(answer) != nullptr;
    });
    m_rounds.request(k_shovels_path, [this](auto const& result) {
        auto const answer = read_shovels(result, m_cluster.addresses);
        if (is_gone(answer) && m_defined_shovels.empty()) {
            m_may_hide_shovels = !m_facts.has_shovel_definitions;
            return; // most clusters have neither shovels nor their plugin
        }
        if (auto const* const running =
                m_rounds.value(answer, codes::Fact::links, "shovels", "rabbitmq_shovel_management")) {
            if (!m_facts.has_shovel_definitions) {
                m_rounds.add_gap({Gap::Kind::unsupported, codes::Fact::links,
                                  "shovels that have no status, or are hidden from this user",
                                  "give it the tag policymaker, and permissions in their vhosts"});
            }
            auto shovels = *running;
            add_defined_shovels(shovels, m_defined_shovels);
            m_facts.links.insert(m_facts.links.end(), shovels.begin(), shovels.end());
        }
    });
    if (m_behaviors.federated_vhosts().empty()) {
        return;
    }
    m_rounds.request(k_federation_links_path, [this](auto const& result) {
        auto const answer = read_federation_links(result);
        if (auto const* const links =
                m_rounds.value(answer, codes::Fact::links, "federation links", "rabbitmq_federation_management")) {
            m_facts.links.insert(m_facts.links.end(), links->begin(), links->end());
            m_knows_federation = true;
        }
    });
}

void LinkCollector::ask_for_shovel_plugin()
{
    if (m_may_hide_shovels) {
        m_rounds.request(k_plugins_path, [this](auto const& result) {
            if (has_shovel_plugin(result)) {
                m_rounds.add_gap({Gap::Kind::unsupported, codes::Fact::links,
                                  "shovels not known: their plugin runs without its management plugin",
                                  base::command("rabbitmq-plugins enable rabbitmq_shovel_management")});
            }
        });
    }
}

void LinkCollector::complete(Ask const& ask)
{
    if (m_knows_federation) {
        add_missing_links(m_facts, m_cluster, m_behaviors);
    }
    if (auto gap = leave_out_hidden_links(m_facts, m_cluster, ask)) {
        m_rounds.add_gap(std::move(*gap));
    }
}

} // namespace rmqha::flow
