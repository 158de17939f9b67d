#include "drill/queue.hpp"

#include "drill/target.hpp"
#include "session/connection.hpp"
#include "workload/mirror_policy.hpp"

#include "base/error.hpp"
#include "base/random.hpp"
#include "base/shell.hpp"
#include "base/stop.hpp"
#include "config/configuration.hpp"
#include "management/answer.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

namespace rmqha::drill {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr auto k_patience = 30s; // without a majority of nodes the broker takes 15 s to say so (measured)

/// Why the queue is still there; empty: it is gone. It is looked for afterwards, since a busy broker whose answer to a
/// DELETE came too late may have given up half way, and then takes the next one for done.
std::string remove(session::Management& api, std::string const& path)
{
    try {
        auto const removed = management::read_written(api.write({.method = "DELETE", .path = path}));
        auto const found = management::read_queue(api.get(path));
        auto const* const missing = management::problem_of(found);
        if (missing != nullptr && missing->kind == management::Problem::Kind::not_supported) { // 404
            return "";
        }
        auto const* const problem = management::problem_of(removed);
        return problem != nullptr ? problem->reason : "it still exists";
    } catch (Error const& error) {
        return error.what();
    }
}

} // namespace

/// Delegates, so that the queue is removed also when its declaration fails: the broker may have made it all the same.
Queue::Queue(session::Session& session, session::Management& api, QueueOptions const& options)
    : Queue(session, api, options, "rmqha.drill." + base::random_name())
{
    declare();
}

Queue::Queue(session::Session& session, session::Management& api, QueueOptions const& options, std::string name)
    : m_session(session),
      m_api(api),
      m_options(options),
      m_name(std::move(name)),
      m_path(management::path_of("/api/queues", session.settings().vhost, m_name))
{
    if (options.type == workload::QueueType::mirrored) {
        m_policy = std::make_unique<workload::MirrorPolicy>(workload::target_of(session), m_name);
    }
}

/// Also after an interruption, which must end no request of this.
Queue::~Queue()
{
    if (!m_asked_for) {
        return;
    }
    base::Stop const never;
    auto api = session::Management::unstoppable(m_session, k_patience);
    for (;;) {
        auto const why = remove(api, m_path);
        if (why.empty()) {
            return;
        }
        if (m_session.clock.now() >= api.deadline()) {
            m_session.console.warn(left_behind(fmt::format(" ({})", why)));
            return;
        }
        m_session.clock.sleep_until(m_session.clock.now() + 200ms, never);
    }
}

void Queue::declare()
{
    amqp::QueueSpec spec{.name = m_name, .durable = !m_options.transient};
    spec.arguments.push_back({"x-queue-type", {m_options.type == workload::QueueType::quorum ? "quorum" : "classic"}});
    if (m_options.members && m_options.type == workload::QueueType::quorum) {
        spec.arguments.push_back({"x-quorum-initial-group-size", {static_cast<std::int64_t>(*m_options.members)}});
    }
    auto const deadline = m_session.clock.now() + k_patience;
    Memory const memory;
    // By default, the node that a queue is declared on leads it.
    auto connector = m_options.leader
                         ? make_connect(m_session, memory)(*m_options.leader, m_session.stop, [](auto const&) {})
                         : make_connector(m_session, "failover drill");
    auto attempt = connector.connect(deadline);
    m_asked_for = true;
    try {
        attempt.channel->declare_queue(spec, deadline);
    } catch (amqp::Failure const& failure) {
        throw Error(failure.code(), fmt::format("queue \"{}\": {}", m_name, failure.what()),
                    m_options.transient ? "RabbitMQ 4.3 and later may refuse transient queues: omit --transient." : "");
    }
    attempt.channel->close(m_session.clock.now() + 2s);
}

std::string Queue::leader() const
{
    auto const answer = management::read_queue(m_api.get(m_path + "?columns=vhost,name,leader,node,type", 1s));
    auto const* const queue = management::value_of(answer);
    return queue == nullptr ? "" : queue->leader;
}

base::Advice Queue::left_behind(std::string const& why) const
{
    auto const flags = m_session.configuration().cluster_flags();
    return base::advice(
        "queue \"{}\" was left behind{}; delete it with: {}{}", m_name, why,
        base::command("rmqha queue delete {} --yes {}", m_name, flags),
        m_policy ? "; and its policy with: " + base::command("rmqha policy delete {} --yes {}", m_name, flags) : "");
}

} // namespace rmqha::drill
