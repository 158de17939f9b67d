#pragma once

#include "session/management.hpp"
#include "setup/steps.hpp"
#include "topology/counter.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::setup {

/// What the broker would not do, or what was not safe to do.
struct Refusal {
    std::string object; ///< as title_of() has it
    std::string reason; ///< without secrets
};

/// Sends the steps of a plan to the broker, and goes on after those that it refuses.
class StepRunner {
public:
    StepRunner(session::Session& session, session::Management& api, std::string version);

    /// The policies of the vhosts in `late` are changed between the second and the third part. Returns what was
    /// refused. Throws Error(partial) when the broker does not answer any more.
    std::vector<Refusal> run(Steps const& steps, std::vector<policy::Change> const& policies,
                             std::set<std::string> const& late);

    /// The queues, exchanges and vhosts that were not deleted, as that was not safe; each with the reason.
    std::map<Identity, std::string> const& spared() const { return m_spared; }

private:
    void take(Step const& step);
    void take(policy::Change const& change);
    void send(Step const& step);
    /// Returns why the request failed; nothing if it did not.
    std::optional<std::string> over_amqp(std::string const& vhost, session::Amqp::Request const& request);
    void bind(Object const& binding);
    void remove(Step step);
    void start_parameters(Step const& step);
    std::optional<std::string> objection_to(Step& deletion);
    void refuse(Object const& object, std::string const& reason);
    void restore_permissions(std::vector<Step> const& steps);
    [[noreturn]] void stop(std::string const& reason) const;

    session::Session& m_session;
    session::Management& m_api;
    std::string m_version;
    session::Amqp m_amqp;
    topology::Counter m_counter;
    base::TimePoint m_agreed_at; ///< by the user, to the counts of the plan
    std::set<Identity> m_deleted;
    std::map<Identity, std::string> m_spared;
    std::set<std::string> m_undeclared; ///< names of the queues and exchanges that were refused in this run, as JSON
    std::set<Identity> m_unrestricted;  ///< permissions whose topic permissions were refused in this run
    std::vector<Refusal> m_refusals;
    std::size_t m_steps = 0;
    std::size_t m_done = 0;
};

} // namespace rmqha::setup
