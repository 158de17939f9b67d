#include "setup/step_runner.hpp"

#include "base/units.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "setup/counts.hpp"
#include "setup/refusal.hpp"
#include "setup/rights.hpp"
#include "setup/secrets.hpp"
#include "setup/topologies.hpp"
#include "topology/binding_arguments.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <string_view>

namespace rmqha::setup {
namespace {

using base::Error;
using base::ExitCode;

/// A hundred quorum queues take seconds on a busy cluster.
constexpr base::milliseconds k_step_time = std::chrono::minutes(2);

} // namespace

StepRunner::StepRunner(session::Session& session, session::Management& api, std::string version)
    : m_session(session),
      m_api(api),
      m_version(std::move(version)),
      m_amqp(session, {.command = "setup", .quiet = true, .fails_fast = true}),
      m_counter(session),
      m_agreed_at(session.clock.now())
{
}

std::vector<Refusal> StepRunner::run(Steps const& steps, std::vector<policy::Change> const& policies,
                                     std::set<std::string> const& late)
{
    m_steps = steps.first.size() + policies.size() + steps.second.size() + steps.third.size() + steps.last.size();
    m_done = 0;
    m_undeclared.clear();
    m_unrestricted.clear();
    auto const take_all = [this](auto const& part, auto const& is_due) {
        for (auto const& step : part) {
            if (is_due(step)) {
                m_api.allow(m_session, k_step_time);
                take(step);
                m_session.console.progress(
                    fmt::format("{} of {} steps", base::format_count(++m_done), base::format_count(m_steps)));
            }
        }
    };
    auto const always = [](Step const& /*step*/) { return true; };
    auto const is_late = [&late](policy::Change const& change) { return late.contains(policy::subject(change).vhost); };
    try {
        take_all(steps.first, always);
        take_all(policies, std::not_fn(is_late));
        take_all(steps.second, always);
        take_all(policies, is_late);
        take_all(steps.third, always);
        m_amqp.disconnect();
        m_counter.disconnect();
        take_all(steps.last, always);
    } catch (...) {
        restore_permissions(steps.last);
        throw;
    }
    m_session.console.clear_progress();
    return std::exchange(m_refusals, {});
}

void StepRunner::take(Step const& step)
{
    switch (step.kind) {
    case StepKind::request:
    case StepKind::interim:
        return send(step);
    case StepKind::deletion:
        return remove(step);
    case StepKind::binding:
        return bind(step.objects.front());
    case StepKind::parameters:
        return start_parameters(step);
    case StepKind::grant:
        return m_unrestricted.contains(step.objects.front().id)
                   ? refuse(step.objects.front(), "not set, because the user's topic permissions could not be set")
                   : send(step);
    }
}

void StepRunner::take(policy::Change const& change)
{
    try {
        policy::carry_out(m_api, change);
    } catch (Error const& error) {
        if (error.code() != ExitCode::data) {
            stop(error.what());
        }
        auto const title = policy::title_of(policy::subject(change));
        std::string_view reason = error.what(); // begins with the title
        reason.remove_prefix(reason.starts_with(title + ": ") ? title.size() + 2 : 0);
        m_refusals.push_back({title, std::string(reason)});
    }
}

void StepRunner::send(Step const& step)
{
    http::Result result;
    try {
        result = m_api.write(step.write);
    } catch (Error const& error) {
        if (error.code() != ExitCode::data) {
            stop(error.what());
        }
        result = http::Response{.status = 400, .body = error.what()}; // a name that no path can hold
    }
    if (auto const* const fault = std::get_if<http::Fault>(&result)) {
        stop(fmt::format("{}: {}", title_of(step.objects.front().id), fault->reason));
    }
    auto const& response = std::get<http::Response>(result);
    if (response.status / 100 == 2 || (response.status == 404 && step.write.method == "DELETE")) {
        if (step.kind == StepKind::deletion) {
            m_deleted.insert(step.objects.front().id);
        }
    } else if (step.kind == StepKind::interim) {
        throw Error(ExitCode::partial,
                    fmt::format("{}: the broker refuses the interim permissions: {}; {} of {} steps were taken",
                                title_of(step.objects.front().id),
                                masked_text(refusal_in_words(response), step.objects.front().secrets), m_done, m_steps),
                    "They join the old and the new patterns, so that the user never has more rights in between. "
                    "Correct or shorten the patterns, or change permissions and topic permissions in two runs, those "
                    "that restrict first.");
    } else if (step.objects.size() > 1) { // one of them is refused; the broker may have done the others before it
        auto const middle = step.objects.begin() + std::ssize(step.objects) / 2;
        send(import_step({step.objects.begin(), middle}, m_version));
        send(import_step({middle, step.objects.end()}, m_version));
    } else {
        auto const& object = step.objects.front();
        if (step.kind != StepKind::deletion && (object.id.kind == Kind::queue || object.id.kind == Kind::exchange)) {
            m_undeclared.insert(canonical(object.id.names.front()));
        } else if (object.id.kind == Kind::topic_permission && step.write.method != "DELETE") {
            m_unrestricted.insert(permission_of(object.id));
        }
        refuse(object, refusal_in_words(response));
    }
}

std::optional<std::string> StepRunner::over_amqp(std::string const& vhost, session::Amqp::Request const& request)
{
    try {
        m_amqp.use_vhost(vhost);
        m_amqp.call("", request);
        return std::nullopt;
    } catch (Error const& error) {
        return error.what();
    }
}

void StepRunner::bind(Object const& binding)
{
    auto const listed = binding_of(binding);
    amqp::BindingSpec const spec{.source = listed.source,
                                 .destination = listed.destination.name,
                                 .routing_key = listed.routing_key,
                                 .arguments = topology::exact_arguments(listed).value()};
    if (auto const problem = over_amqp(binding.id.vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
            if (listed.destination.kind == topology::Kind::queue) {
                channel.bind_queue(spec, deadline);
            } else {
                channel.bind_exchange(spec, deadline);
            }
        })) {
        refuse(binding, *problem);
    }
}

void StepRunner::remove(Step step)
{
    if (auto const objection = objection_to(step)) {
        m_spared[step.objects.front().id] = *objection;
        return;
    }
    auto const& object = step.objects.front();
    try {
        if (object.id.kind == Kind::queue && text_of(object, "type") != "classic" &&
            m_counter.amqp(object.id.vhost).try_delete_queue(object.id.names.front())) {
            m_deleted.insert(object.id);
            return;
        }
    } catch (Error const& error) {
        stop(fmt::format("{}: {}", title_of(object.id), error.what()));
    }
    send(step);
}

/// Why a queue, exchange or vhost must stay. If the broker can make sure itself, the request is changed to ask for
/// that.
std::optional<std::string> StepRunner::objection_to(Step& deletion)
{
    auto const& object = deletion.objects.front();
    if (deletion.needs_amqp) {
        if (auto const problem = over_amqp(object.id.vhost, [](auto& /*channel*/, auto /*deadline*/) {})) {
            return "not deleted, because its bindings can only be restored over AMQP: " + *problem;
        }
    }
    if (!deletion.agreed_messages) {
        return std::nullopt;
    }
    auto const agreed = m_deleted.contains(object.id) ? 0 : *deletion.agreed_messages; // else it is a new one
    auto const count = count_messages(
        m_counter, object.id,
        {.wait = topology::CountOptions::Wait::for_exact, .since = m_agreed_at, .probes = true, .sees_withheld = true});
    if (count.number > agreed) {
        return fmt::format("not deleted, because it now holds {}, and you agreed to {}",
                           base::counted(*count.number, "message"), base::format_count(agreed));
    }
    if (!count.exact) {
        return "not deleted, because its messages could not be counted again";
    }
    if (count.is_zero() && object.id.kind == Kind::queue && text_of(object, "type") == "classic") {
        deletion.write.path += "?if-empty=true";
    }
    return std::nullopt;
}

/// A shovel would declare a missing queue itself, as a classic one.
void StepRunner::start_parameters(Step const& step)
{
    std::vector<Object> ready;
    for (auto const& parameter : step.objects) {
        auto const& value = field_of(parameter, "value");
        auto const missing = std::ranges::find_if(
            m_undeclared, [&value](std::string const& name) { return value.contains(':' + name); });
        if (missing == m_undeclared.end()) {
            ready.push_back(parameter);
        } else {
            refuse(parameter, fmt::format("not set, because {} could not be declared", *missing));
        }
    }
    if (ready.size() == step.objects.size()) {
        send(step);
    } else if (!ready.empty()) {
        send(import_step(std::move(ready), m_version));
    }
}

void StepRunner::refuse(Object const& object, std::string const& reason)
{
    auto secrets = object.secrets;
    secrets.emplace(object.new_password, base::k_mask);
    m_refusals.push_back({title_of(object.id), masked_text(reason, secrets)});
}

/// The user's own permissions, which deletions need more of, as they were: whatever kept the other steps from being
/// taken. A vhost that was not made yet refuses them.
void StepRunner::restore_permissions(std::vector<Step> const& steps)
{
    m_session.console.clear_progress();
    if (steps.empty()) {
        return;
    }
    try {
        auto api = session::Management::unstoppable(m_session, std::chrono::seconds(30));
        for (auto const& step : steps) {
            auto const result = api.write(step.write);
            if (auto const* const fault = std::get_if<http::Fault>(&result)) {
                throw Error(ExitCode::unavailable, fault->reason);
            }
        }
    } catch (Error const& error) {
        m_session.console.warn(fmt::format("could not restore the {}, so the temporary full access may remain: {}",
                                           title_of(steps.front().objects.front().id), error.what()));
    }
}

void StepRunner::stop(std::string const& reason) const
{
    throw Error(ExitCode::partial, fmt::format("{}; {} of {} steps were taken", reason, m_done, m_steps),
                "Run the same command again for the rest.");
}

} // namespace rmqha::setup
