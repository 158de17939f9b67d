#include "flow/link_backlog.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "config/settings.hpp"
#include "flow/links.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"
#include "output/console.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/counter.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {
namespace {

using topology::Difference;
using topology::Kind;

/// It has no queue, or leaves it alone. A status that is not known here does not say so.
bool is_unconnected(Link const& link)
{
    return link.status == "starting" || link.status == "terminated" || link.status == "shutdown" ||
           link.status == "error";
}

/// Source: terminate() in rabbit_federation_exchange_link.erl, and src_decl_exchange() of the shovel plugin.
class LinkBacklogs {
public:
    LinkBacklogs(session::Session& session, session::Management& api, std::string vhost)
        : m_console(session.console),
          m_api(api),
          m_vhost(std::move(vhost)),
          m_counter(session),
          m_addresses(addresses_of(session.settings().nodes))
    {
    }

    void stop_shovel(std::string const& name, StoppedLinks const& stopped)
    {
        Link const shovel{.vhost = m_vhost, .name = name};
        auto const settings = settings_of(shovel);
        auto const exchange = management::text(settings, "src-exchange");
        if (exchange.empty() || settings.contains("src-queue")) {
            return;
        }
        auto const lasting = "local.shovel.src.exchange." + name; // from RabbitMQ 4.3 on
        std::set<std::string> queues;                             // the broker has named it
        auto const source = local_vhost(settings, "src-uri", m_addresses);
        auto const bindings =
            source ? topology::read_bindings(
                         m_api.get(management::path_of("/api/exchanges", *source, exchange) + "/bindings/source"))
                   : std::vector<topology::Binding>{};
        for (auto const& one : value_of(bindings) != nullptr ? *value_of(bindings) : std::vector<topology::Binding>{}) {
            if (one.destination.kind == Kind::queue && one.destination.name.starts_with("amq.gen-")) {
                queues.insert(one.destination.name);
            }
        }
        if (value_of(bindings) != nullptr &&
            std::ranges::count(*value_of(bindings), topology::Object{Kind::queue, lasting},
                               &topology::Binding::destination) > 0) {
            if (stopped.deleted_shovels.contains(name)) {
                m_found.push_back(
                    {.object = {Kind::queue, lasting},
                     .key = "links",
                     .text = fmt::format(R"(it stays bound to exchange "{}", and grows without shovel "{}")", exchange,
                                         name),
                     .remedy = base::advice("Delete it with `{}`, unless another shovel will take its messages.",
                                            base::command("rmqha queue delete")),
                     .vhost = source.value_or(m_vhost)});
            }
            return;
        }
        if (is_stopped(shovel, read_shovels(m_api.get(k_shovels_path), {}))) {
            return;
        }
        add(shovel, exchange, count(source, [&](std::string const& queue) { return queues.contains(queue); }),
            "Wait until that queue is empty. A shovel keeps its messages if it has a src-queue, which you bind to the "
            "exchange.");
    }

    void stop_federation(StoppedLinks const& stopped)
    {
        topology::Model const model(topology::get_topology(m_api, m_vhost));
        std::optional<management::Answer<std::vector<Link>>> listed;
        for (auto const& exchange : model.topology().exchanges) {
            auto const federation = model.behavior(exchange).federation;
            if (!federation || exchange.internal) {
                continue;
            }
            if (!listed) {
                listed = read_federation_links(m_api.get(k_federation_links_path));
            }
            bool const stops_all = stopped.all_federation || stopped.exchanges.contains(exchange.name) ||
                                   stopped.upstreams.contains(*federation);
            for (auto const& link : links_of(exchange.name, *federation, value_of(*listed))) {
                // Without their status, a set or a pattern may stand for any upstream.
                if (stops_all || stopped.upstreams.contains(link.name) ||
                    (value_of(*listed) == nullptr && !stopped.upstreams.empty() && settings_of(link).empty())) {
                    stop_link(link, exchange.name);
                }
            }
        }
    }

    /// A shovel goes on delivering to a queue that is gone, and the broker confirms what it cannot route.
    void delete_queues(std::set<std::string> const& queues)
    {
        auto const is_denied = [](auto const& answer) {
            return problem_of(answer) != nullptr && problem_of(answer)->kind == management::Problem::Kind::permission;
        };
        auto listed = read_shovels(m_api.get(k_shovels_path), m_addresses);
        if (is_denied(listed)) {
            listed = read_shovel_parameters(m_api.get(k_shovel_parameters_path), m_addresses);
        }
        if (is_denied(listed)) {
            m_console.warn("not checked whether a shovel delivers to a deleted queue: that requires the tag "
                           "policymaker or monitoring");
        }
        for (auto const& shovel : value_of(listed) != nullptr ? *value_of(listed) : std::vector<Link>{}) {
            if (shovel.target && shovel.target->first == m_vhost && queues.contains(shovel.target->second) &&
                !is_unconnected(shovel)) {
                m_found.push_back(
                    {.impact = topology::Impact::loss,
                     .object = {Kind::queue, shovel.target->second},
                     .key = "links",
                     .text = owner_label(shovel) + " delivers to it, and would go on to drop all its messages",
                     .remedy = "Delete the shovel first, or give it another destination.",
                     .vhost = m_vhost});
            }
        }
    }

    std::vector<Difference> take() { return std::move(m_found); }

private:
    /// Empty if there is no such shovel or upstream, or the user may not read it.
    nlohmann::json settings_of(Link const& owner)
    {
        try {
            return management::object_in(m_api.find_json(parameter_path(owner), owner_label(owner)), "value");
        } catch (base::Error const& error) {
            if (error.code() != base::ExitCode::denied) {
                throw;
            }
            return nlohmann::json::object();
        }
    }

    static bool is_stopped(Link const& shovel, management::Answer<std::vector<Link>> const& listed)
    {
        return value_of(listed) != nullptr && std::ranges::any_of(*value_of(listed), [&](Link const& one) {
                   return one.vhost == shovel.vhost && one.name == shovel.name && is_unconnected(one);
               });
    }

    /// `listed` is null where the broker does not report links.
    std::vector<Link> links_of(std::string const& exchange, std::string const& federation,
                               std::vector<Link> const* listed) const
    {
        if (listed == nullptr) {
            return {{.kind = Link::Kind::federation, .vhost = m_vhost, .name = federation}};
        }
        std::vector<Link> links;
        std::ranges::copy_if(*listed, std::back_inserter(links), [&](Link const& one) {
            return one.vhost == m_vhost && one.federated == topology::Object{Kind::exchange, exchange} &&
                   !is_unconnected(one);
        });
        return links;
    }

    void stop_link(Link const& link, std::string const& exchange)
    {
        auto const settings = settings_of(link);
        if (management::text(settings, "resource-cleanup-mode") == "never") {
            return;
        }
        auto const other = management::text(settings, "exchange");
        auto const prefix = fmt::format("federation: {} -> ", other.empty() ? exchange : other);
        add(link, exchange,
            count(local_vhost(settings, "uri", m_addresses),
                  [&](std::string const& queue) { return queue.starts_with(prefix); }),
            "Wait until that queue is empty. Once the upstream has resource-cleanup-mode=never, its links keep their "
            "queues.");
    }

    /// Of all queues that may be the link's. Not known if there is none.
    topology::Count count(std::optional<std::string> const& vhost, topology::Counter::Filter const& may_be_its)
    {
        auto const counts =
            vhost ? m_counter.count_all(*vhost, {.wait = topology::CountOptions::Wait::for_exact}, may_be_its)
                  : std::nullopt;
        return counts && !counts->empty() ? topology::total_of(*counts) : topology::Count{};
    }

    void add(Link const& link, std::string const& exchange, topology::Count const& backlog, std::string const& setting)
    {
        auto const contents = backlog.is_zero() ? std::string("which is empty now")
                              : backlog.lower_bound() > 0
                                  ? "with up to " + base::counted(backlog.lower_bound(), "message")
                                  : "with any messages that wait there; rmqha cannot count them";
        m_found.push_back({.impact = backlog.is_zero() ? topology::Impact::change : topology::Impact::loss,
                           .object = {Kind::exchange, exchange},
                           .key = "links",
                           .text = fmt::format(R"({} "{}" stops, and deletes its queue at the source, {})",
                                               link.kind == Link::Kind::shovel ? "shovel" : "the link to upstream",
                                               link.name, contents),
                           .remedy = setting,
                           .vhost = m_vhost});
    }

    output::Console& m_console;
    session::Management& m_api;
    std::string m_vhost;
    topology::Counter m_counter;
    Addresses m_addresses;
    std::vector<Difference> m_found;
};

} // namespace

std::vector<Difference> link_losses(session::Session& session, session::Management& api, std::string const& vhost,
                                    StoppedLinks const& stopped)
{
    LinkBacklogs backlogs(session, api, vhost);
    for (auto const& name : stopped.shovels) {
        backlogs.stop_shovel(name, stopped);
    }
    if (stopped.all_federation || !stopped.upstreams.empty() || !stopped.exchanges.empty()) {
        backlogs.stop_federation(stopped);
    }
    if (!stopped.queues.empty()) {
        backlogs.delete_queues(stopped.queues);
    }
    return backlogs.take();
}

} // namespace rmqha::flow
