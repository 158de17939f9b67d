#include "site/cautions.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "management/fields.hpp"
#include "release/features.hpp"
#include "release/releases.hpp"
#include "site/link_objects.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::site {
namespace {

struct Need {
    char const* limit = "";
    std::uint64_t own = 0;   ///< of rmqha, at the site that needs more
    std::uint64_t total = 0; ///< with what the applications use now
};

/// Each link has a connection at both sites, and `site run` one for each queue of copies.
Need connections_needed(Plan const& plan, std::string const& vhost, setup::Usage const& usage)
{
    constexpr std::uint64_t k_of_commands = 4;
    std::uint64_t links = 0;
    std::uint64_t new_links = 0;
    std::uint64_t held = 0;
    for (auto const& queue : plan.queues) {
        if (queue.vhost == vhost && queue.is_covered()) {
            links += 2;
            new_links += plan.active.vhosts.at(vhost).model->exchange(inlet_exchange(queue.name)) == nullptr ? 2U : 0U;
            held += queue.behavior.dead_letter_exchange ? 2U : 1U;
        }
    }
    auto const now = usage.by_vhost && usage.by_vhost->contains(vhost) ? usage.by_vhost->at(vhost) : 0;
    return {"max-connections", links + held + k_of_commands,
            std::max<std::uint64_t>(now + new_links, links + held) + k_of_commands};
}

Need queues_needed(Plan const& plan, std::string const& vhost)
{
    constexpr std::uint64_t k_of_commands = 3; // two locks, and the probes' queue
    auto const own = link_objects(plan.link_question(), plan.record.active, vhost).queues.size() + k_of_commands;
    auto const others = std::ranges::count(plan.queues, vhost, &QueueCoverage::vhost);
    return {"max-queues", own, own + static_cast<std::uint64_t>(others)};
}

/// The standby gets the limits of the active site.
void add_limits(Plan& plan, std::string const& vhost, setup::Usage const& usage)
{
    auto const* const object =
        setup::find_object(plan.active.state.setup.objects, {.kind = setup::Kind::vhost, .vhost = vhost});
    if (object == nullptr || !plan.active.vhosts.contains(vhost)) {
        return;
    }
    auto const limits = base::parsed_json<nlohmann::json>(field_of(*object, "limits"));
    for (auto const& need : {connections_needed(plan, vhost, usage), queues_needed(plan, vhost)}) {
        auto const limit = management::number(limits, need.limit);
        if (!limit) {
            continue;
        }
        auto const text = fmt::format("{} is {}, and the standby takes up to {} of them", need.limit, *limit, need.own);
        if (need.total > *limit && !plan.links.empty()) {
            plan.obstacles.push_back(
                {fmt::format("vhost \"{}\"", vhost), text,
                 fmt::format("Raise it to {}, or cover fewer queues with --queues.", *limit + need.own)});
        } else {
            plan.cautions.push_back(fmt::format("vhost \"{}\": {}", vhost, text));
        }
    }
}

std::vector<std::string> held_by_exchanges(Plan const& plan, bool (*holds)(topology::Exchange const&))
{
    std::vector<std::string> held;
    for (auto const& [name, vhost] : plan.active.vhosts) {
        for (auto const& exchange : vhost.model->topology().exchanges) {
            if (plan.record.vhosts.contains(name) && holds(exchange)) {
                held.push_back(fmt::format(R"(the messages that the {} exchange "{}" in vhost "{}" holds)",
                                           exchange.type, exchange.name, name));
            }
        }
    }
    return held;
}

} // namespace

void add_cautions(Plan& plan, setup::Usage const& usage)
{
    for (auto const& vhost : plan.record.vhosts) {
        add_limits(plan, vhost, usage);
    }
    for (auto const& [site, other] : {std::pair(&plan.active, &plan.standby), std::pair(&plan.standby, &plan.active)}) {
        if (takes_larger_messages(other->state.version, site->state.version)) {
            plan.cautions.push_back(fmt::format(
                "by default, {0} refuses messages over 16 MiB, and {1} does not. One such message stops the copying of "
                "its queue. Set the same max_message_size in rabbitmq.conf at {0} and {1}",
                site->name, other->name));
        }
        if (auto const version = release::parse_version(site->state.version);
            !version || version->series > release::releases().back().series) {
            plan.cautions.push_back(
                fmt::format("rmqha does not know RabbitMQ {}, and treats it as {}. Rehearse a switch",
                            site->state.version, to_string(release::releases().back().series)));
        }
    }
}

std::vector<std::string> retained_messages(Plan const& plan)
{
    auto kept = held_by_exchanges(
        plan, [](topology::Exchange const& one) { return one.type == "x-recent-history" || one.type == "x-lvc"; });
    if (plan.active.has_mqtt) {
        kept.emplace(kept.begin(), "the retained messages of MQTT");
    }
    return kept;
}

std::vector<std::string> kept_by_plugins(Plan const& plan)
{
    auto kept = retained_messages(plan);
    kept.append_range(held_by_exchanges(plan, [](topology::Exchange const& one) { return is_delayed(one); }));
    return kept;
}

std::vector<std::string> users_left_out(Plan const& plan)
{
    std::vector<std::string> users;
    for (auto const& object : plan.active.state.setup.objects) {
        if (object.id.kind == setup::Kind::user && object.id.names.front() != plan.active.user &&
            std::ranges::count(plan.record.permissions, object.id.names.front(), &Permission::user) == 0 &&
            setup::find_object(plan.standby.state.setup.objects, object.id) == nullptr) {
            users.push_back(fmt::format("\"{}\"", object.id.names.front()));
        }
    }
    return users;
}

bool takes_larger_messages(std::string const& version, std::string const& than)
{
    constexpr auto k_small = release::Feature::small_default_message_size;
    return !release::has(version, k_small) && release::has(than, k_small);
}

} // namespace rmqha::site
