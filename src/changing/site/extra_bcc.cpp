#include "site/extra_bcc.hpp"

#include "base/encoding.hpp"
#include "base/last_line.hpp"
#include "base/random.hpp"
#include "runner/tool.hpp"
#include "site/site.hpp"

#include <algorithm>

namespace rmqha::site {
topology::Binding extra_bcc_mark(std::string const& queue, std::string const& downstream_cluster)
{
    return {inlet_exchange(queue),
            {topology::Kind::queue, queue},
            std::string(management::k_extra_bcc_mark) + downstream_cluster};
}

bool has_extra_bcc(topology::Model const& model, std::string const& queue)
{
    return std::ranges::any_of(model.bindings_from(inlet_exchange(queue)), [](topology::Binding const* one) {
        return one->routing_key.starts_with(management::k_extra_bcc_mark);
    });
}

ExtraBcc::ExtraBcc(Site& site, HostsOf const& hosts_of) : m_site(site), m_hosts(hosts_of(site.session()))
{
    std::string failure;
    for (auto const& node : m_hosts.nodes) {
        try {
            m_node = node;
            if (evaluate(erlang::k_is_running, {}) == "true") {
                return;
            }
            failure = failure.empty() ? fmt::format("{}: RabbitMQ is not running", node) : failure;
        } catch (base::Error const& error) {
            failure = failure.empty() ? error.what() : failure;
        }
    }
    throw base::Error(base::ExitCode::unavailable, "extra_bcc needs rabbitmqctl on the host of a node: " + failure,
                      "Set ssh or container access in the site's context: see NODE HOSTS in rmqha(1).");
}

std::string ExtraBcc::evaluate(erlang::Script script, std::vector<std::string> const& arguments)
{
    auto& session = m_site.session();
    runner::Job const job{erlang::eval_command(script, arguments), {}, session.clock.now() + std::chrono::minutes(2)};
    return base::last_line(runner::run_well(*m_hosts.runner, m_node, job, session.stop));
}

void ExtraBcc::set(Targets const& targets)
{
    auto const argument = [](std::string const& text) { return "," + base::to_base64(text); }; // never empty
    std::string queues = ",";
    for (auto const& queue : targets.queues) {
        queues += argument(queue) + (can_federate(queue) ? "" : ":" + base::to_base64(link_name(queue)));
    }
    auto const wrong = evaluate(erlang::k_set_extra_bcc,
                                {argument(targets.vhost), argument(targets.prefix), argument(targets.suffix), queues});
    if (wrong != "0") {
        throw base::Error(base::ExitCode::partial,
                          fmt::format(R"({}: extra_bcc is not as planned in vhost "{}" (queues: {}))", m_site.title(),
                                      targets.vhost, wrong),
                          "Something else may use this option. Leave such queues out of --extra-bcc.");
    }
}

void ExtraBcc::try_out(std::string const& vhost)
{
    auto const& clock = m_site.session().clock;
    auto const soon = [&] { return clock.now() + std::chrono::seconds(20); };
    auto const name = fmt::format("{}.trial.{}", k_site_name, base::random_name());
    auto const second = name + name;
    auto const channel = m_site.connector(vhost).connect(soon()).channel;
    for (auto const& queue : {name, second}) {
        channel->declare_queue({.name = queue, .durable = false, .exclusive = true}, soon());
    }
    set({.vhost = vhost, .queues = {name}, .prefix = name});
    auto const length = [&](std::string const& queue) {
        return channel->declare_queue({.name = queue, .passive = true}, soon()).messages;
    };
    channel->publish({.exchange = "", .routing_key = name, .properties = {}, .body = ""});
    for (auto const end = soon(); (length(name) == 0 || length(second) == 0) && clock.now() < end;) {
        pause(m_site.session(), std::chrono::milliseconds(50));
    }
    bool const works = length(name) == 1 && length(second) == 1;
    channel->close(soon());
    if (!works) {
        throw base::Error(base::ExitCode::partial,
                          m_site.title() + ": extra_bcc did not copy a message of a scratch queue",
                          "This broker cannot be used with --extra-bcc.");
    }
}

} // namespace rmqha::site
