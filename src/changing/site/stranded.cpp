#include "site/stranded.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "site/site.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::site {
namespace {

/// The part of the site's definitions that declares these queues and binds them, also to their links.
std::string definitions_of_queues(Site& site, std::vector<QueueKey> const& queues)
{
    using management::text;
    auto const all = site.api().get_json("/api/definitions", site.title() + ": definitions");
    auto const list = [&](char const* kind, char const* key) {
        auto chosen = nlohmann::json::array();
        for (auto const& one : all.value(kind, nlohmann::json::array())) {
            if (std::ranges::count(queues, QueueKey{text(one, "vhost"), text(one, key)}) > 0 &&
                text(one, "destination_type") != "exchange" &&
                !text(one, "routing_key").starts_with(management::k_extra_bcc_mark)) {
                chosen.push_back(one);
            }
        }
        return chosen;
    };
    nlohmann::json part{{"queues", list("queues", "name")}, {"bindings", list("bindings", "destination")}};
    auto& exchanges = part["exchanges"] = nlohmann::json::array();
    for (auto const& [vhost, queue] : queues) {
        auto const names_tap = [&](nlohmann::json const& one, char const* key) {
            return text(one, "vhost") == vhost && text(one, key) == tap_exchange(queue);
        };
        std::ranges::copy_if(all.value("exchanges", nlohmann::json::array()), std::back_inserter(exchanges),
                             [&](auto const& one) { return names_tap(one, "name"); });
        std::ranges::copy_if(all.value("bindings", nlohmann::json::array()), std::back_inserter(part["bindings"]),
                             [&](auto const& one) { return names_tap(one, "destination"); });
    }
    if (part["queues"].size() != queues.size()) {
        site.api().fail(management::unreadable("definitions with all queues"), site.title());
    }
    for (auto& queue : part["queues"]) { // not the vhost's default type
        queue["arguments"].emplace("x-queue-type", "classic");
    }
    return base::json_text(part);
}

} // namespace

std::vector<QueueKey> stranded_queues(Site& site, SiteFacts const& facts, Record const& record)
{
    std::vector<QueueKey> stranded;
    for (auto const& queue : coverage_of(facts, record)) {
        auto const& vhost = facts.vhosts.at(queue.vhost);
        if (queue.movable && vhost.model->queue(queue.name)->type == "classic" &&
            !vhost.readings.contains(queue.name) && is_on_stopped_node(site, queue.vhost, queue.name)) {
            stranded.emplace_back(queue.vhost, queue.name);
        }
    }
    return stranded;
}

void replace_stranded(Site& site, std::vector<QueueKey> const& queues)
{
    if (!queues.empty()) {
        site.set_parameter(k_stranded_parameter, definitions_of_queues(site, queues));
    }
    auto const definitions = site.parameter(k_stranded_parameter);
    if (!definitions) {
        return;
    }
    for (auto const& queue : base::parsed_json<nlohmann::json>(*definitions).value("queues", nlohmann::json::array())) {
        auto const vhost = management::text(queue, "vhost");
        if (auto const name = management::text(queue, "name"); is_on_stopped_node(site, vhost, name)) {
            site.send({.method = "DELETE", .path = management::queue_path(vhost, name), .repeatable = true},
                      queue_title(vhost, name));
        }
    }
    site.send({.method = "POST", .path = "/api/definitions", .body = *definitions, .repeatable = true},
              "queues of a stopped node");
    site.clear_parameter(k_stranded_parameter);
}

} // namespace rmqha::site
