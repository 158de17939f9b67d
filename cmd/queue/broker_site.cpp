#include "cmd/queue/broker_site.hpp"

#include "cmd/queue/move_page.hpp"
#include "migration/arguments.hpp"
#include "migration/bindings.hpp"
#include "session/connection.hpp"
#include "session/other_session.hpp"
#include "setup/steps.hpp"

#include "amqp/channel.hpp"
#include "amqp/failure.hpp"
#include "base/json.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "messaging/envelope_value.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

BrokerSite::BrokerSite(session::Session& context, transfer::MoveOrder moves)
    : m_context(context), m_api(context, base::milliseconds::max()), m_moves(std::move(moves))
{
}

std::optional<migration::FoundQueue> BrokerSite::find(std::string const& queue)
{
    auto found = m_api.get(management::path_of("/api/queues", m_context.settings().vhost, queue),
                           management::read_policy_queue, fmt::format("queue \"{}\"", queue));
    if (!found) {
        return std::nullopt;
    }
    return migration::FoundQueue{.type = found->type, .arguments = std::move(found->arguments)};
}

void BrokerSite::write(management::Write const& wanted, std::string const& subject)
{
    m_api.value(management::read_written(m_api.write(wanted)), subject);
}

/// Over AMQP: a quorum queue whose client goes away while it is declared over HTTP can be left without a leader.
amqp::QueueState BrokerSite::declare_over_amqp(amqp::QueueSpec const& queue)
{
    constexpr base::milliseconds k_time{20'000};
    constexpr int k_attempts = 3; // nodes may be lost meanwhile
    auto connector = make_connector(m_context, "queue migrate");
    for (int attempt = 1;; ++attempt) {
        auto const deadline = m_context.clock.now() + k_time;
        try {
            auto connected = connector.connect(deadline);
            auto state = connected.channel->declare_queue(queue, deadline);
            connected.channel->close(deadline);
            return state;
        } catch (amqp::Failure const& failure) {
            if (failure.retry() == amqp::Retry::never || attempt == k_attempts) {
                throw base::Error(failure.code(), fmt::format("queue \"{}\": {}", queue.name, failure.what()),
                                  failure.hint());
            }
        }
    }
}

void BrokerSite::declare(std::string const& queue, management::PolicyDefinition const& arguments)
{
    auto const json = base::required_json<nlohmann::ordered_json>(migration::json_text(arguments));
    declare_over_amqp({.name = queue, .arguments = messaging::table_of(json, "arguments")});
}

std::uint32_t BrokerSite::consumers(std::string const& queue)
{
    return declare_over_amqp({.name = queue, .passive = true, .arguments = {}}).consumers;
}

/// Of classic queues the broker itself checks it, in the same moment. It cannot for quorum queues: those are spare ones
/// that nobody publishes to.
bool BrokerSite::remove_unused(std::string const& queue)
{
    auto const path = management::path_of("/api/queues", m_context.settings().vhost, queue);
    auto const there = find(queue);
    if (!there) {
        return true;
    }
    if (there->type != "classic") {
        auto const state = declare_over_amqp({.name = queue, .passive = true, .arguments = {}});
        if (state.messages > 0 || state.consumers > 0) {
            return false;
        }
        write({.method = "DELETE", .path = path}, fmt::format("queue \"{}\"", queue));
        return true;
    }
    auto const answer =
        management::read_written(m_api.write({.method = "DELETE", .path = path + "?if-empty=true&if-unused=true"}));
    auto const* const problem = management::problem_of(answer);
    bool const used =
        problem != nullptr && problem->kind == management::Problem::Kind::failed &&
        (problem->reason.find("empty") != std::string::npos || problem->reason.find("in use") != std::string::npos);
    if (problem != nullptr && !used) {
        m_api.fail(*problem, fmt::format("queue \"{}\"", queue));
    }
    return !used;
}

std::vector<migration::Binding> BrokerSite::bindings(std::string const& queue)
{
    return m_api.get(management::path_of("/api/queues", m_context.settings().vhost, queue) + "/bindings",
                     migration::read_bindings, "bindings");
}

std::string BrokerSite::binding_path(std::string const& queue, std::string const& exchange) const
{
    return setup::bindings_path(
        {.kind = setup::Kind::binding, .vhost = m_context.settings().vhost, .names = {exchange, "queue", queue}});
}

void BrokerSite::bind(std::string const& queue, migration::Binding const& binding)
{
    write(
        {.method = "POST", .path = binding_path(queue, binding.exchange), .body = body_of(binding), .repeatable = true},
        "bindings");
}

void BrokerSite::unbind(std::string const& queue, migration::Binding const& binding)
{
    write({.method = "DELETE",
           .path = binding_path(queue, binding.exchange) + "/" + management::percent_encoded(binding.key),
           .repeatable = true},
          "bindings");
}

std::string BrokerSite::exchange(std::string const& name)
{
    return name.starts_with("amq.") ? ""
                                    : m_api.get(management::path_of("/api/exchanges", m_context.settings().vhost, name),
                                                migration::read_exchange, fmt::format("exchange \"{}\"", name));
}

void BrokerSite::declare_exchange(std::string const& name, std::string const& definition)
{
    write({.method = "PUT",
           .path = management::path_of("/api/exchanges", m_context.settings().vhost, name),
           .body = definition},
          fmt::format("exchange \"{}\"", name));
}

std::vector<migration::Binding> BrokerSite::exchange_bindings(std::string const& name)
{
    return m_api.get(management::path_of("/api/exchanges", m_context.settings().vhost, name) + "/bindings/destination",
                     migration::read_bindings, "bindings");
}

void BrokerSite::bind_exchange(std::string const& name, migration::Binding const& binding)
{
    auto const path = setup::bindings_path({.kind = setup::Kind::binding,
                                            .vhost = m_context.settings().vhost,
                                            .names = {binding.exchange, "exchange", name}});
    write({.method = "POST", .path = path, .body = body_of(binding), .repeatable = true}, "bindings");
}

void BrokerSite::move(std::string const& from, std::string const& to)
{
    base::Stop stop;
    session::OtherSession same(m_context, {}, stop);
    auto order = m_moves;
    order.from = from;
    order.to = to;
    move_all(m_context, same, order);
}

std::uint64_t move_all(session::Session& here, session::Session& there, transfer::MoveOrder const& order)
{
    transfer::Move move(here, there, order);
    if (move.empty()) {
        return 0;
    }
    move.run(progress_line(here.console, order.window));
    auto const& report = move.report();
    if (report.tally.done > 0) {
        auto text = report_text(report, output::Format::table);
        text.pop_back();
        here.console.note(text);
    }
    if (report.lost > std::uint64_t{0}) {
        explain_rest(here.console, report);
        throw base::Error(base::ExitCode::partial, fmt::format("queue \"{}\" could not be verified", order.to));
    }
    if (report.tally.failed > 0 || report.missing > 0) {
        throw base::Error(base::ExitCode::partial,
                          fmt::format("some messages are still in queue \"{}\"{}{}", order.from,
                                      report.tally.first_failure.empty() ? "" : ": ", report.tally.first_failure),
                          "Nothing is lost. Run the same command again to continue.");
    }
    return report.remaining;
}

} // namespace rmqha::cmd
