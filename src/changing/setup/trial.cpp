#include "setup/trial.hpp"

#include "base/random.hpp"
#include "management/problem.hpp"
#include "output/console.hpp"
#include "session/amqp.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/refusal.hpp"
#include "setup/secrets.hpp"
#include "setup/state.hpp"
#include "setup/steps.hpp"
#include "setup/topologies.hpp"

#include <fmt/format.h>

#include <optional>

namespace rmqha::setup {
namespace {

std::optional<std::string> refusal_to(session::Management& api, management::Write const& write)
{
    auto const result = api.write(write);
    auto const* const response = std::get_if<http::Response>(&result);
    if (response == nullptr) {
        api.fail(*management::problem_in(result), "trying the new declarations");
    }
    return response->status / 100 == 2 ? std::nullopt : std::optional(refusal_in_words(*response));
}

/// A vhost that exists as long as this does.
class TrialVhost {
public:
    TrialVhost(session::Session& session, session::Management& api, std::string version)
        : m_session(session), m_api(api), m_version(std::move(version))
    {
    }
    TrialVhost(TrialVhost const&) = delete;
    TrialVhost& operator=(TrialVhost const&) = delete;

    ~TrialVhost()
    {
        try {
            if (m_requested && !m_problem) {
                auto api = session::Management::unstoppable(m_session, k_setup_time);
                api.value(management::read_written(api.write({.method = "DELETE", .path = path(), .repeatable = true})),
                          "vhosts");
            }
        } catch (std::exception const& error) {
            m_session.console.warn_incomplete(
                fmt::format("could not delete the temporary vhost \"{}\": {}", m_name, error.what()));
        }
    }

    /// Why the broker refuses this queue or exchange; nothing when it accepts it.
    std::optional<std::string> refusal_of(Object const& object)
    {
        m_api.allow(m_session, k_setup_time);
        if (!std::exchange(m_requested, true)) {
            m_problem =
                send({.method = "PUT", .path = path(), .body = R"({"description":"temporary: rmqha setup apply"})"});
        }
        if (m_problem) {
            return "cannot create a temporary vhost to try it in: " + *m_problem;
        }
        auto copy = object;
        copy.id.vhost = m_name;
        copy.id.names = {fmt::format("{}-{}", m_name, ++m_tried)};
        auto const address = management::path_of(object.id.kind == Kind::queue ? "/api/queues" : "/api/exchanges",
                                                 m_name, copy.id.names.front());
        auto reason = send(import_step({copy}, m_version).write);
        if (!reason && management::problem_in(m_api.get(address + "?disable_stats=true"))) {
            reason = "the broker does not accept this declaration";
        }
        if (!reason) {
            return std::nullopt;
        }
        auto names = object.secrets;
        names.insert({{copy.id.names.front(), object.id.names.front()}, {m_name, object.id.vhost}});
        return masked_text(*reason, names);
    }

private:
    std::string path() const { return "/api/vhosts/" + m_name; }

    std::optional<std::string> send(management::Write const& write) { return refusal_to(m_api, write); }

    session::Session& m_session;
    session::Management& m_api;
    std::string m_version;
    std::string m_name = "rmqha-trial-" + base::random_name();
    bool m_requested = false;
    std::optional<std::string> m_problem;
    std::size_t m_tried = 0;
};

/// The temporary name begins with the real one, as patterns of permissions and policies do.
std::optional<std::string> refusal_in_own_vhost(session::Session& session, Object const& object,
                                                std::string const& version)
{
    constexpr std::size_t k_longest_start = 200; // of 255 bytes
    auto api = session::Management::unstoppable(session, k_setup_time);
    auto copy = object;
    auto& name = copy.id.names.front();
    name = (name.size() > k_longest_start ? "" : name + ".") + "rmqha-trial-" + base::random_name();
    auto const write = declare_step(copy, version).write;
    if (auto const reason = refusal_to(api, write)) {
        return masked_text(*reason, object.secrets);
    }
    if (auto const reason = refusal_to(api, {.method = "DELETE", .path = write.path, .repeatable = true})) {
        session.console.warn_incomplete(
            fmt::format("could not delete the temporary {}: {}", title_of(copy.id), *reason));
    }
    return std::nullopt;
}

/// Removing a binding that does not exist takes the same permissions as adding one.
std::optional<std::string> refusal_to_bind(session::Amqp& amqp, Object const& binding)
{
    auto const listed = binding_of(binding);
    amqp::BindingSpec const absent{.source = listed.source,
                                   .destination = listed.destination.name,
                                   .routing_key = listed.routing_key,
                                   .arguments = {{"x-rmqha-trial", base::random_name()}}};
    try {
        amqp.use_vhost(binding.id.vhost);
        amqp.call("", [&](amqp::Channel& channel, base::TimePoint deadline) {
            listed.destination.kind == topology::Kind::queue ? channel.unbind_queue(absent, deadline)
                                                             : channel.unbind_exchange(absent, deadline);
        });
        return std::nullopt;
    } catch (base::Error const& error) {
        return error.what();
    }
}

} // namespace

std::map<Identity, std::string> try_replacements(session::Session& session, session::Management& api, Plan const& plan,
                                                 ClusterState const& state)
{
    TrialVhost vhost(session, api, state.version);
    std::set<std::pair<Kind, Fields>> accepted;
    std::map<Identity, std::string> refused;
    for (auto const& change : plan.changes) {
        auto const& object = change.after;
        if (change.action != Action::replace || accepted.contains({object.id.kind, object.fields})) {
            continue;
        }
        if (auto const reason =
                state.tenant ? refusal_in_own_vhost(session, object, state.version) : vhost.refusal_of(object)) {
            refused[object.id] = *reason;
        } else {
            accepted.emplace(object.id.kind, object.fields);
        }
    }
    return refused;
}

std::map<Identity, std::string> try_restoring(session::Session& session, session::Management& api, Plan const& plan,
                                              ClusterState const& state)
{
    session::Amqp amqp(session, {.command = "setup", .quiet = true, .fails_fast = true});
    std::map<Identity, std::string> refused;
    for (auto const& lost : plan.lost) {
        api.allow(session, k_setup_time);
        auto const reason = lost.id.kind != Kind::binding ? refusal_to(api, declare_step(lost, state.version).write)
                            : is_to_exclusive_queue(lost.id, state.setup)
                                ? "only its own connection can bind an exclusive queue"
                                : refusal_to_bind(amqp, lost);
        if (!reason) {
            continue;
        }
        std::set<Identity> replaced; // any of them may take an auto-delete exchange along
        for (auto const& change : plan.changes) {
            if (change.action == Action::replace && subject(change).vhost == lost.id.vhost) {
                replaced.insert(subject(change));
            }
        }
        auto ends = needs_of(lost.id);
        std::erase_if(ends, [&](Identity const& end) { return !replaced.contains(end); });
        for (auto const& id : ends.empty() ? std::vector(replaced.begin(), replaced.end()) : ends) {
            refused.emplace(id, fmt::format("not replaced, because this user cannot restore the {}: {}",
                                            title_of(lost.id), *reason));
        }
    }
    return refused;
}

} // namespace rmqha::setup
