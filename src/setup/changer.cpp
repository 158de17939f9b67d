#include "setup/changer.hpp"

#include "setup/refusal.hpp"

#include "base/units.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace rmqha::setup {

namespace {

using base::Error;
using base::ExitCode;

/// A hundred quorum queues take seconds on a busy cluster.
constexpr base::milliseconds k_step_time = std::chrono::minutes(2);

class Changer {
public:
    Changer(session::Session& session, session::Management& api, QueueTypes const& types, std::size_t steps)
        : m_session(session), m_api(api), m_types(types), m_steps(steps)
    {
    }

    void take(Step const& step)
    {
        m_api.allow(m_session, k_step_time);
        auto const result = write(step);
        if (auto const* const fault = std::get_if<http::Fault>(&result)) {
            stop(fmt::format("{}: {}", title_of(step.objects.front().id), fault->reason));
        }
        auto const& response = std::get<http::Response>(result);
        bool const gone = response.status == 404 && step.write.method == "DELETE";
        if (response.status / 100 == 2 || gone) {
            return;
        }
        if (step.objects.size() > 1) { // one of them is refused; the broker may have done the others before it
            auto const [left, right] = halves(step, m_types);
            take(left);
            take(right);
            return;
        }
        m_refusals.push_back({title_of(step.objects.front().id), refusal_in_words(response)});
    }

    void change(policy::Change const& change)
    {
        m_api.allow(m_session, k_step_time);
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

    void count()
    {
        ++m_done;
        m_session.console.progress(
            fmt::format("{} of {} steps", base::format_count(m_done), base::format_count(m_steps)));
    }

    std::vector<Refusal> finish()
    {
        m_session.console.clear_progress();
        return std::move(m_refusals);
    }

private:
    /// A name that no path can hold is refused like any other.
    http::Result write(Step const& step)
    {
        try {
            return m_api.write(step.write);
        } catch (Error const& error) {
            if (error.code() == ExitCode::data) {
                return http::Response{.status = 400, .body = error.what()};
            }
            stop(error.what());
        }
    }

    [[noreturn]] void stop(std::string const& reason) const
    {
        m_session.console.clear_progress();
        throw Error(ExitCode::partial, fmt::format("{}; {} of {} steps were taken", reason, m_done, m_steps),
                    "Run the same command again for the rest.");
    }

    session::Session& m_session;
    session::Management& m_api;
    QueueTypes const& m_types;
    std::size_t m_steps;
    std::size_t m_done = 0;
    std::vector<Refusal> m_refusals;
};

/// The user's own permissions, which deletions need more of, as they were: whatever kept the other steps from being
/// taken. A vhost that was not made yet refuses them.
void restore_permissions(session::Session& session, std::vector<Step> const& steps)
{
    try {
        auto api = session::Management::unstoppable(session, std::chrono::seconds(30));
        for (auto const& step : steps) {
            auto const result = api.write(step.write);
            if (auto const* const fault = std::get_if<http::Fault>(&result)) {
                throw Error(ExitCode::unavailable, fault->reason);
            }
        }
    } catch (Error const& error) {
        session.console.warn(fmt::format("{} may still allow everything, which deleting needs: {}",
                                         title_of(steps.front().objects.front().id), error.what()));
    }
}

/// Once.
std::vector<Refusal> take_steps(session::Session& session, session::Management& api, SetupComparison const& compared,
                                ClusterState const& actual)
{
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "login").name;
    auto const steps =
        steps_of(compared.plan, compared.desired, actual.setup, get_binding_keys(api, compared.plan), user);
    auto const& policies = compared.policies.changes;
    auto const count = steps.first.size() + policies.size() + steps.second.size() + steps.last.size();
    Changer changer(session, api, steps.types, count);
    auto const take = [&changer](std::vector<Step> const& part) {
        for (auto const& step : part) {
            changer.take(step);
            changer.count();
        }
    };
    try {
        take(steps.first);
        for (auto const& change : policies) {
            changer.change(change);
            changer.count();
        }
        take(steps.second);
        take(steps.last);
    } catch (...) {
        if (!steps.last.empty()) {
            restore_permissions(session, steps.last);
        }
        throw;
    }
    return changer.finish();
}

/// What is still to be done, of what was compared before.
SetupComparison rest_of(SetupComparison const& first, ClusterState const& now, PlanOptions const& options)
{
    auto left = compare_setups(first.desired, now, options);
    left.plan = rest_of(first.plan, std::move(left.plan), now.setup);
    std::erase_if(left.policies.changes, [&first](policy::Change const& change) {
        return std::ranges::none_of(first.policies.changes, [&change](policy::Change const& planned) {
            return policy::same_identity(policy::subject(planned), policy::subject(change));
        });
    });
    return left;
}

/// What the broker took and did not do: RabbitMQ 3 passes over bindings that it cannot make.
void add_undone(SetupComparison const& left, std::vector<Refusal>& refusals)
{
    auto const add = [&refusals](std::string const& object) {
        if (std::ranges::find(refusals, object, &Refusal::object) == refusals.end()) {
            refusals.push_back({object, "the broker accepted the change, but it had no effect"});
        }
    };
    std::ranges::for_each(left.plan.changes, [&add](auto const& change) { add(title_of(subject(change))); });
    std::ranges::for_each(left.plan.lost, [&add](auto const& object) { add(title_of(object.id)); });
    std::ranges::for_each(left.policies.changes,
                          [&add](auto const& change) { add(policy::title_of(policy::subject(change))); });
}

} // namespace

std::vector<Refusal> carry_out(session::Session& session, session::Management& api, SetupComparison const& compared,
                               ClusterState state, PlanOptions const& options)
{
    // What a limit kept out fits in once other things are gone, and a node of RabbitMQ 4 may believe for a moment that
    // what was just deleted is still there.
    constexpr int k_passes = 4;
    auto next = compared;
    for (int pass = 1;; ++pass) {
        auto refusals = take_steps(session, api, next, state);
        api.allow(session, k_setup_time);
        auto abilities = std::move(state.abilities);
        state = get_setup(api);
        state.abilities = std::move(abilities);
        next = rest_of(compared, state, options);
        if (next.empty()) {
            return {};
        }
        if (pass == k_passes) {
            add_undone(next, refusals);
            return refusals;
        }
    }
}

} // namespace rmqha::setup
