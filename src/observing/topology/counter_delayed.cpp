#include "base/encoding.hpp"
#include "management/fields.hpp"
#include "output/console.hpp"
#include "topology/counter.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::topology {
namespace {

using DelayedCounts = std::map<std::pair<std::string, std::string>, base::Told<std::uint64_t>>;

/// By vhost and name, of the node that answers.
DelayedCounts delayed_counts_of(session::Management& api, std::optional<std::string> const& vhost)
{
    DelayedCounts counts;
    auto const path = fmt::format("/api/exchanges{}?disable_stats=true&columns=vhost,name,type,messages_delayed",
                                  vhost ? "/" + base::percent_encoded(*vhost) : "");
    for (auto const& item : api.find_json(path, "exchanges")) {
        if (management::text(item, "type") == k_delayed_type) {
            counts[{management::text(item, "vhost"), management::text(item, "name")}] =
                management::number(item, "messages_delayed");
        }
    }
    return counts;
}

} // namespace

std::optional<std::vector<DelayedMessages>> Counter::count_delayed(std::optional<std::string> const& vhost)
{
    std::vector<DelayedMessages> all;
    auto const list = [&](session::Management& api) {
        for (auto const& [key, messages] : delayed_counts_of(api, vhost)) {
            all.push_back({.vhost = key.first, .exchange = key.second});
        }
    };
    if (!ask_api(list).empty()) {
        return std::nullopt;
    }
    if (all.empty()) {
        return all;
    }
    std::map<std::string, DelayedCounts> by_node;
    ask_api([&](session::Management& api) {
        for (auto const& node : api.get_json("/api/nodes?columns=name", "nodes")) {
            by_node[management::text(node, "name")];
        }
    });
    if (by_node.empty()) {
        by_node[""];
    }
    auto settings = m_session.settings();
    for (auto const& address : m_session.settings().nodes) {
        constexpr base::milliseconds k_node_timeout = std::chrono::seconds(5);
        settings.nodes = {address};
        try {
            session::Management api(m_session, settings, m_session.credentials(), base::k_never);
            api.limit(m_session, std::min(m_timeout, k_node_timeout));
            auto const name = management::text(api.get_json("/api/overview?columns=node", "overview"), "node");
            by_node[name.empty() ? address.host : name] = delayed_counts_of(api, vhost);
        } catch (base::Error const& error) {
            m_session.console.detail(error.what());
        }
    }
    for (auto& one : all) {
        for (auto& [node, counts] : by_node) {
            one.by_node[node] = counts[{one.vhost, one.exchange}];
        }
    }
    return all;
}

} // namespace rmqha::topology
