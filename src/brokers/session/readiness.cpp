#include "session/readiness.hpp"

#include "management/fields.hpp"
#include "session/management.hpp"
#include "session/network.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::session {
namespace {

std::string why_no_amqp(Session& session, base::TimePoint deadline)
{
    auto const& settings = session.settings();
    auto const dial = session.network.make_dial(settings, session.credentials(), "wait");
    std::vector<std::string> reasons;
    for (auto const& node : settings.nodes) {
        auto const until = std::min<base::TimePoint>(deadline, session.clock.now() + settings.connection_timeout);
        auto const attempt = dial(node, until, session.stop);
        if (attempt.channel) {
            attempt.channel->close(until);
            return {};
        }
        auto const& failure = *attempt.failure;
        if (failure.kind() == amqp::FailureKind::denied || failure.cause() != amqp::Cause::other) {
            return {};
        }
        reasons.push_back(fmt::format("{} {}", config::label(node), failure.what()));
    }
    return fmt::format("{}", fmt::join(reasons, "; "));
}

/// For a host that reaches only the management API. Not every user sees the listeners.
bool lists_amqp_listener(Management& api)
{
    try {
        auto const overview = api.get_json("/api/overview?columns=node,listeners", "overview");
        auto const* const listeners = management::member(overview, "listeners");
        return listeners != nullptr && std::ranges::any_of(*listeners, [&](nlohmann::json const& one) {
                   return management::text(one, "protocol").starts_with("amqp") &&
                          management::text(one, "node") == management::text(overview, "node");
               });
    } catch (base::Error const&) {
        return false;
    }
}

} // namespace

std::string why_not_ready(Session& session, Service service, base::TimePoint deadline)
{
    if (service == Service::amqp) {
        return why_no_amqp(session, deadline);
    }
    auto const& settings = session.settings();
    Management api(session, std::min<base::TimePoint>(deadline, session.clock.now() + settings.connection_timeout *
                                                                                          std::ssize(settings.nodes)));
    try {
        api.get(management::path::k_whoami);
    } catch (base::Error const& error) {
        return error.code() == base::ExitCode::protocol || error.code() == base::ExitCode::config ? "" : error.what();
    }
    return service == Service::management || lists_amqp_listener(api) ? "" : why_no_amqp(session, deadline);
}

} // namespace rmqha::session
