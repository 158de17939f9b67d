#include "setup/trial.hpp"

#include "base/random.hpp"
#include "management/problem.hpp"
#include "output/console.hpp"
#include "setup/refusal.hpp"
#include "setup/secrets.hpp"
#include "setup/state.hpp"
#include "setup/steps.hpp"

#include <fmt/format.h>

#include <optional>

namespace rmqha::setup {
namespace {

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
            m_session.console.warn(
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

    std::optional<std::string> send(management::Write const& write)
    {
        auto const result = m_api.write(write);
        auto const* const response = std::get_if<http::Response>(&result);
        if (response == nullptr) {
            m_api.fail(*management::problem_in(result), "trying the new declarations");
        }
        return response->status / 100 == 2 ? std::nullopt : std::optional(refusal_in_words(*response));
    }

    session::Session& m_session;
    session::Management& m_api;
    std::string m_version;
    std::string m_name = "rmqha-trial-" + base::random_name();
    bool m_requested = false;
    std::optional<std::string> m_problem;
    std::size_t m_tried = 0;
};

} // namespace

std::map<Identity, std::string> try_replacements(session::Session& session, session::Management& api, Plan const& plan,
                                                 std::string const& version)
{
    TrialVhost vhost(session, api, version);
    std::set<std::pair<Kind, Fields>> accepted;
    std::map<Identity, std::string> refused;
    for (auto const& change : plan.changes) {
        auto const& object = change.after;
        if (change.action != Action::replace || accepted.contains({object.id.kind, object.fields})) {
            continue;
        }
        if (auto const reason = vhost.refusal_of(object)) {
            refused[object.id] = *reason;
        } else {
            accepted.emplace(object.id.kind, object.fields);
        }
    }
    return refused;
}

} // namespace rmqha::setup
