#include "migration/permissions.hpp"

#include "amqp/channel.hpp"
#include "base/json.hpp"
#include "base/random.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"
#include "migration/requests.hpp"
#include "migration/spare.hpp"
#include "policy/pattern.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::migration {
namespace {

using PermissionPatterns = std::map<std::string, policy::Pattern>; ///< by "configure", "write" and "read"

std::optional<amqp::Failure> if_denied(std::optional<amqp::Failure> refusal)
{
    return refusal && refusal->code() == base::ExitCode::denied ? refusal : std::nullopt;
}

/// The broker checks the permission before it finds the argument invalid.
std::optional<amqp::Failure> declare_refusal(session::Amqp& amqp, std::string const& queue)
{
    amqp::Table const invalid{{"x-queue-type", {std::string("classic")}}, {"x-message-ttl", {std::int64_t{-1}}}};
    return if_denied(amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.declare_queue({.name = queue, .arguments = invalid}, deadline);
    }));
}

/// Nothing if the broker does not report them, as for the user of a token, or if rmqha cannot parse one.
std::optional<PermissionPatterns> own_permissions(session::Session& session, std::string const& vhost)
{
    session::Management api(session, k_request_time);
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "user");
    if (!user.is_administrator() || !management::has_address(vhost) || !management::has_address(user.name)) {
        return std::nullopt;
    }
    auto const result = api.get(management::path_of("/api/permissions", vhost, user.name));
    auto const* const response = std::get_if<http::Response>(&result);
    auto const entry = base::parsed_json<nlohmann::json>(response != nullptr ? response->body : "");
    PermissionPatterns patterns;
    for (auto const* const right : {"configure", "write", "read"}) {
        if (!entry.contains(right)) {
            return std::nullopt;
        }
        try {
            auto const text = management::text(entry, right);
            patterns.emplace(right, policy::Pattern(text.empty() ? "^$" : text));
        } catch (base::Error const&) {
            return std::nullopt;
        }
    }
    return patterns;
}

/// Empty if none is missing.
std::string missing_in(PermissionPatterns const& patterns, std::string const& queue,
                       std::vector<topology::Binding> const& bindings)
{
    for (auto const& name : {queue, spare_name(queue)}) {
        for (auto const& [right, pattern] : patterns) {
            if (!pattern.matches(name)) {
                return fmt::format(R"(this user has no {} permission on queue "{}")", right, name);
            }
        }
    }
    for (auto const& binding : bindings) {
        if (!patterns.at("read").matches(binding.source)) {
            return fmt::format(R"(this user has no read permission on exchange "{}")", binding.source);
        }
    }
    return "";
}

/// The same by asking the broker.
std::string missing_by_probe(session::Amqp& amqp, std::string const& queue,
                             std::vector<topology::Binding> const& bindings)
{
    return binding_refusal(amqp, queue, bindings)
        .or_else([&] { return declare_refusal(amqp, spare_name(queue)); })
        .or_else([&] { return declare_refusal(amqp, queue); })
        .transform([](amqp::Failure const& refusal) { return std::string(refusal.what()); })
        .value_or("");
}

} // namespace

/// The broker checks write on the destination, and read on the source, before it finds nothing to unbind. Permissions
/// go by name, so a queue's name can stand for the source.
std::optional<amqp::Failure> binding_refusal(session::Amqp& amqp, std::string const& queue,
                                             std::vector<topology::Binding> const& bindings)
{
    amqp::Table const absent{{"x-rmqha-trial", base::random_name()}};
    auto const spare = spare_name(queue);
    std::map<std::string, std::string> sources{{queue, ""}, {spare, ""}}; // each with a routing key
    for (auto const& binding : bindings) {
        sources.insert_or_assign(binding.source, binding.routing_key);
    }
    return if_denied(amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        for (auto const& [source, key] : sources) {
            channel.unbind_queue({source, source == queue ? queue : spare, key, absent}, deadline);
        }
    }));
}

std::map<std::string, std::string> missing_permissions(session::Session& session, topology::Topology const& vhost,
                                                       std::vector<std::string> const& queues)
{
    std::map<std::string, std::string> missing;
    if (queues.empty()) {
        return missing;
    }
    std::map<std::string, std::vector<topology::Binding>> bindings;
    for (auto const& one : vhost.bindings) {
        if (one.destination.kind == topology::Kind::queue && !one.source.empty()) {
            bindings[one.destination.name].push_back(one);
        }
    }
    auto const patterns = own_permissions(session, vhost.vhost);
    auto amqp = amqp_of(session);
    for (auto const& queue : queues) {
        auto reason =
            patterns ? missing_in(*patterns, queue, bindings[queue]) : missing_by_probe(amqp, queue, bindings[queue]);
        if (!reason.empty()) {
            missing.emplace(queue, std::move(reason));
        }
    }
    return missing;
}

std::string needed_permissions(std::string const& queue)
{
    return fmt::format(
        R"(The user needs all permissions on it and on "{}", and read on the exchanges that it is bound to.)",
        spare_name(queue));
}

base::Error permission_error(std::string const& queue, std::string const& reason)
{
    return {base::ExitCode::denied, fmt::format(R"(queue "{}": {})", queue, reason),
            "Nothing was changed. " + needed_permissions(queue)};
}

} // namespace rmqha::migration
