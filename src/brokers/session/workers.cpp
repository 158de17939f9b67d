#include "session/workers.hpp"

#include "client/connection_cache.hpp"
#include "http/cache.hpp"
#include "management/request.hpp"
#include "session/connection.hpp"
#include "session/management.hpp"
#include "session/network.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::session {
namespace {

/// Has resolved all that a session resolves on first use.
class SharedSession final : public Session {
public:
    SharedSession(Session& session, Network& shared, std::size_t first_node)
        : Session(session.console, session.stop, session.clock, shared),
          m_deadline(deadline_after_login(session, base::milliseconds::max())),
          m_settings(session.settings()),
          m_configuration(session.configuration()),
          m_credentials(session.credentials())
    {
        m_settings.context = config::cluster_label(m_settings); // which would otherwise follow the first node
        m_settings.strategy = config::Strategy::in_order;
        std::ranges::rotate(m_settings.nodes, m_settings.nodes.begin() + static_cast<std::ptrdiff_t>(first_node));
    }

    config::Settings const& settings() override { return m_settings; }
    config::Configuration& configuration() override { return m_configuration; }
    base::Credentials const& credentials() override { return m_credentials; }
    base::TimePoint deadline(base::milliseconds default_time) override
    {
        return m_deadline != base::k_never || default_time == base::milliseconds::max() ? m_deadline
                                                                                        : clock.now() + default_time;
    }

private:
    base::TimePoint m_deadline;
    config::Settings m_settings;
    config::Configuration& m_configuration;
    base::Credentials const& m_credentials;
};

void require_first_node(Session& session)
{
    auto settings = session.settings();
    settings.nodes.resize(1);
    Management api(session, settings, session.credentials(), session.clock.now() + std::chrono::seconds(2));
    api.get(management::path::k_whoami, management::read_whoami, "user");
}

} // namespace

class Workers::SharedNetwork final : public Network {
public:
    SharedNetwork(Session& session, Options const& options)
        : answers({.make_transport = [&network = session.network] { return network.make_transport(); },
                   .keeps =
                       [is_shared = options.is_shared](std::string_view url) {
                           return url.contains(management::path::k_whoami) || (is_shared != nullptr && is_shared(url));
                       },
                   .clock = session.clock}),
          m_network(session.network),
          m_command(options.command)
    {
    }

    std::unique_ptr<http::Transport> make_transport() override { return answers.make_transport(); }

    client::Dial make_dial(config::Settings const& settings, base::Credentials const& credentials,
                           std::string const& /*command*/) override
    {
        return connections.reusing(m_network.make_dial(settings, credentials, m_command),
                                   fmt::format("{} {}{}", settings.vhost.size(), settings.vhost, credentials.user));
    }

    http::Cache answers;
    client::ConnectionCache connections;

private:
    Network& m_network;
    std::string m_command;
};

Workers::Workers(Session& session, Options const& options)
    : m_network(std::make_unique<SharedNetwork>(session, options)), m_connection_room(options.connection_room)
{
}

Workers::~Workers() = default;

std::vector<Session*> Workers::share(Session& session)
{
    auto const& settings = session.settings();
    std::vector<Session*> all(
        settings.strategy == config::Strategy::in_order || m_connection_room ? 1 : settings.nodes.size());
    for (std::size_t node = 0; node < all.size(); ++node) {
        all[node] = m_sessions.emplace_back(std::make_unique<SharedSession>(session, *m_network, node)).get();
    }
    if (all.size() == 1) {
        return all;
    }
    auto const failures = base::run_parallel(all.size(), {.threads = k_threads},
                                             [&](std::size_t node) { require_first_node(*all[node]); });
    std::vector<Session*> answering;
    for (std::size_t node = 0; node < all.size(); ++node) {
        if (!failures[node]) {
            answering.push_back(all[node]);
        }
    }
    return answering.empty() ? std::vector{all.front()} : answering;
}

base::Failures Workers::run(std::size_t count, Order order, base::Job const& job)
{
    auto const is_at_limit = [this] { return m_network->connections.has_met_limit(); };
    if (order == Order::kept || is_at_limit()) {
        return base::run_parallel(count, {}, job);
    }
    auto failures =
        base::run_parallel(count, {.threads = threads_for(m_connection_room), .is_throttled = is_at_limit}, job);
    if (!is_at_limit()) {
        return failures;
    }
    return base::run_parallel(count, {}, [&](std::size_t index) {
        if (auto const& failure = failures[index]) {
            failure->code() == base::ExitCode::unavailable ? job(index) : throw base::Error(*failure);
        }
    });
}

std::size_t Workers::threads_for(std::optional<std::uint64_t> connection_room)
{
    constexpr std::uint64_t k_connections_of_job = 4;
    return std::clamp<std::uint64_t>(connection_room.value_or(UINT64_MAX) / 2 / k_connections_of_job, 1, k_threads);
}

void Workers::forget(std::string_view part)
{
    m_network->answers.forget(part);
}

} // namespace rmqha::session
