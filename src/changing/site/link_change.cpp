#include "site/links.hpp"
#include "site/site.hpp"
#include "topology/binding_arguments.hpp"

namespace rmqha::site {
namespace {

void change_binding(Site& site, LinkChange const& change, topology::Binding const& binding)
{
    std::optional<amqp::Table> arguments = amqp::Table{};
    if (binding.properties_key.empty()) { // ours, which have only strings
        for (auto const& [name, value] : binding.arguments) {
            arguments->push_back({name, {topology::string_in(value)}});
        }
    } else {
        arguments = topology::exact_arguments(binding);
    }
    if (!arguments) {
        throw base::Error(base::ExitCode::partial,
                          fmt::format("{}: cannot determine the types of its arguments", change.title),
                          "Leave the queue out with --queues.");
    }
    amqp::BindingSpec const spec{binding.source, binding.destination.name, binding.routing_key, *arguments};
    site.call(change.vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
        if (change.deletes && binding.destination.kind == topology::Kind::queue) {
            channel.unbind_queue(spec, deadline);
        } else if (change.deletes) {
            channel.unbind_exchange(spec, deadline);
        } else if (binding.destination.kind == topology::Kind::queue) {
            channel.bind_queue(spec, deadline);
        } else {
            channel.bind_exchange(spec, deadline);
        }
    });
}

} // namespace

void apply_link_change(Site& site, LinkChange const& change)
{
    if (!change.replicated_queue.empty() && site.try_delete_queue(change.vhost, change.replicated_queue)) {
        return;
    }
    if (change.request) {
        site.send(*change.request, change.title);
    } else if (change.binding) {
        change_binding(site, change, *change.binding);
    } else {
        site.call(change.vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
            channel.publish({.exchange = k_anchor,
                             .routing_key = "",
                             .properties = {.delivery_mode = 2},
                             .body = "This message shows rmqha that the site still has its data. Leave it here."});
            while (channel.declare_queue({.name = k_anchor, .passive = true}, deadline).messages == 0 &&
                   site.session().clock.now() < deadline) {
                pause(site.session(), std::chrono::milliseconds(50));
            }
        });
    }
}

} // namespace rmqha::site
