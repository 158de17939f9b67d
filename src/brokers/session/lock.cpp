#include "session/lock.hpp"

#include "amqp/failure.hpp"
#include "base/encoding.hpp"
#include "base/process.hpp"
#include "base/units.hpp"
#include "management/fields.hpp"
#include "output/console.hpp"
#include "session/connection.hpp"
#include "session/management.hpp"
#include "session/other_session.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace rmqha::session {
namespace {

constexpr auto k_holder_argument = "x-rmqha-holder";
constexpr auto k_lock_timeout = std::chrono::seconds(20);
constexpr auto k_optional_time = std::chrono::seconds(2); ///< for what the command can do without
constexpr auto k_keeping_interval = std::chrono::seconds(1);

struct Holder {
    std::string text{};   ///< empty if the management API does not show it
    bool is_down = false; ///< its node

    bool operator==(Holder const&) const = default;
};

/// Only the list of the vhost shows that a queue is down.
Holder holder_of(Session& session, std::string const& vhost, std::string const& queue)
{
    auto const path =
        fmt::format("/api/queues/{}?disable_stats=true&columns=name,state,arguments", base::percent_encoded(vhost));
    Holder holder;
    auto const take = [&](nlohmann::json const& one) {
        if (management::text(one, "name") == queue) {
            holder = {.text = management::text(management::object_in(one, "arguments"), k_holder_argument),
                      .is_down = management::text(one, "state") == "down"};
        }
    };
    auto api = Management::unstoppable(session, k_optional_time);
    if (auto const problem = management::for_each_item(api.get(path, k_optional_time), take)) {
        session.console.detail(problem->reason);
    }
    return holder;
}

} // namespace

Lock::Lock(Session& session, LockOptions options)
    : m_session(session),
      m_options(std::move(options)),
      m_holder(fmt::format("`{}` on {}, since {}", m_options.command, base::this_process(),
                           base::format_time(session.clock.wall())))
{
    deadline_after_login(session, base::milliseconds::max());
    try {
        m_refusal = acquire(session.stop);
    } catch (LockTaken const&) {
        throw;
    } catch (base::Error const& error) {
        if (m_options.needs_amqp) {
            throw;
        }
        m_refusal = error;
    }
    if (m_refusal) {
        session.console.detail(fmt::format("{}: no lock: {}", m_options.subject, m_refusal->what()));
    } else {
        m_keeper.emplace(k_keeping_interval, [this] { keep(); });
    }
}

Lock::~Lock()
{
    release();
}

void Lock::give_up(base::Error const& reason)
{
    release();
    m_refusal = m_refusal.value_or(reason);
}

void Lock::release()
{
    m_release.request();
    m_keeper.reset();
    m_is_held = false;
    if (auto const channel = std::move(m_channel)) {
        channel->close(m_session.clock.now() + std::chrono::seconds(1));
    }
}

/// Returns the broker's refusal.
std::optional<base::Error> Lock::acquire(base::Stop& stop)
{
    constexpr std::uint16_t k_resource_locked = 405;
    auto& clock = m_session.clock;
    auto const end = &stop == &m_release ? base::k_never : m_session.deadline(base::milliseconds::max());
    auto const within = [&](base::Duration time) { return std::min(end, clock.now() + time); };
    OtherSession there(m_session, {.vhost = m_options.vhost, .context = {}}, stop);
    auto channel = m_connector.emplace(make_quiet_connector(there, m_options.command, stop, {}))
                       .connect(within(m_options.needs_amqp ? k_lock_timeout : k_optional_time))
                       .channel;
    m_queue = m_options.name;
    auto const give_up_at = within(m_options.patience);
    Holder last;
    for (base::Duration pause = std::chrono::milliseconds(50);; channel->reopen(within(k_lock_timeout))) {
        try {
            channel->declare_queue(
                {.name = m_queue,
                 .durable = false,
                 .exclusive = true,
                 .arguments = {{"x-queue-type", {std::string("classic")}}, {k_holder_argument, {m_holder}}}},
                within(k_lock_timeout));
            break;
        } catch (amqp::Failure const& failure) {
            if (failure.kind() != amqp::FailureKind::channel_closed) {
                throw base::Error(failure.code(), failure.what(), failure.hint());
            }
            if (failure.reply_code() != k_resource_locked) {
                channel->close(within(k_optional_time));
                return base::Error(failure.code(), failure.what(), failure.hint());
            }
        }
        auto const holder = holder_of(m_session, there.settings().vhost, m_queue);
        // With Khepri, an exclusive queue stays until its node is back. One that is being deleted looks the same once.
        if (auto const before = std::exchange(last, holder); holder.is_down) {
            m_queue += holder == before ? "+" : "";
        } else if (clock.now() < give_up_at) {
            clock.sleep_until(std::min(give_up_at, clock.now() + pause), stop);
            pause = std::min<base::Duration>(2 * pause, std::chrono::milliseconds(400));
        } else {
            channel->close(within(k_optional_time));
            throw LockTaken(base::ExitCode::unavailable,
                            fmt::format("{}: another rmqha command is at work{}{}", m_options.subject,
                                        holder.text.empty() ? "" : ": ", holder.text),
                            "Wait for it to finish, or interrupt it. Its lock ends with its connection.");
        }
    }
    channel->heed(m_release);
    m_channel = std::move(channel);
    m_seen_at = std::chrono::steady_clock::now();
    m_is_held = true;
    return std::nullopt;
}

/// Asking for the queue keeps the heartbeats, and keeps a policy with `expires` from deleting it.
void Lock::keep()
{
    constexpr auto k_longest_gap = std::chrono::seconds(45); // less than a broker takes to miss the heartbeats
    std::scoped_lock const lock(m_mutex);
    auto const now = std::chrono::steady_clock::now();
    if (m_is_lost || (m_channel && now - m_seen_at < k_keeping_interval)) {
        return;
    }
    try {
        if (m_channel) {
            m_channel->declare_queue({.name = m_queue, .passive = true}, m_session.clock.now() + k_lock_timeout);
            m_seen_at = now;
            return;
        }
    } catch (base::Error const&) {
        m_is_held = false;
        m_channel.reset();
    }
    try {
        m_is_lost = now - m_seen_at > k_longest_gap || acquire(m_release);
    } catch (LockTaken const&) {
        m_is_lost = true;
    }
}

void Lock::require_held()
{
    if (m_refusal || m_is_held) {
        return;
    }
    keep();
    if (!m_is_held) {
        throw base::Error(base::ExitCode::unavailable, m_options.subject + ": the lock was lost with its connection",
                          "Another run may have taken over. Nothing is lost: run the same command again.");
    }
}

} // namespace rmqha::session
