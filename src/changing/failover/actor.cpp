#include "failover/actor.hpp"

#include "queues/rebalance.hpp"
#include "session/management.hpp"

#include "amqp/failure.hpp"
#include "amqp/resolver.hpp"
#include "base/error.hpp"
#include "base/process.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "client/node_state.hpp"
#include "config/credentials.hpp"
#include "failover/event_text.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::failover {

using namespace std::chrono_literals;

namespace {

constexpr auto k_haproxy_time = 2s;    // for one command
constexpr auto k_lookup_time = 1s;     // for the name of a node's host
constexpr auto k_lookup_rest = 1min;   // while nothing has to be done at HAProxy
constexpr auto k_quarantine = 1min;    // renewed with each look that sees the node down
constexpr auto k_rebalance_time = 30s; // for the request; the broker then works on by itself
constexpr auto k_haproxy_rest = 10s;   // for one that does not answer: looks must not wait for it each time

config::Node const* node_at(config::Settings const& settings, std::string const& address)
{
    auto const found = std::ranges::find(settings.nodes, address, [](auto const& node) { return config::label(node); });
    return found == settings.nodes.end() ? nullptr : &*found;
}

} // namespace

Actor::Actor(session::Session& session, ActOptions const& options)
    : m_session(session),
      m_options(options),
      m_balancers(options.haproxy.begin(), options.haproxy.end()),
      m_history(base::History::default_file())
{
    for (auto const& balancer : m_balancers) {
        balancer.check_place();
    }
}

void Actor::take_over(std::vector<Watched> const& nodes)
{
    for (Watched const& node : nodes) {
        m_quarantined[node.address] = node.standing == Standing::down;
    }
}

Acts Actor::acts()
{
    Acts acts{.tell = [this](auto const& event) { tell(event); },
              .quarantine = [](auto const&) {},
              .traffic = [](auto const&, auto const&) { return true; },
              .weigh = [](auto const&) { return true; },
              .hook = [](auto const&, Stage) {},
              .rebalance = [] {}};
    if (!m_options.dry_run) {
        acts.quarantine = [this](auto const& node) {
            remember_addresses(node);
            quarantine(node);
        };
        acts.traffic = [this](auto const& node, auto const& acted) { return move_traffic(node, acted); };
        acts.weigh = [this](auto const& node) { return !m_options.haproxy_weights || weigh(node); };
        acts.hook = [this](auto const& node, Stage stage) { run_hooks(node, stage); };
        acts.rebalance = [this] { rebalance(); };
    }
    return acts;
}

void Actor::tell(Event const& event)
{
    auto const line = event_line(event, cluster_label(m_session.settings()));
    if (!m_options.json) {
        m_session.console.note(words_of(event));
    } else {
        try {
            m_session.console.answer(line + "\n");
            m_session.console.flush();
        } catch (base::Error const& error) { // told once: the console is closed then
            m_session.console.warn(fmt::format("{}; no more events are written to it", error.what()));
        }
    }
    if (m_options.dry_run) {
        return;
    }
    try {
        m_history.append(line);
    } catch (base::Error const& error) {
        m_session.console.warn(error.what());
    }
}

void Actor::trouble(std::string const& subject, std::string const& what)
{
    if (std::exchange(m_troubles[subject], what) != what && !what.empty()) {
        auto const now = m_session.clock.wall();
        tell({.at = now, .kind = "trouble", .node = {}, .from = {}, .to = "trouble", .why = what, .since = now});
    }
}

void Actor::look_at_login(health::Snapshot const& snapshot)
{
    auto const why = why_not_reached(snapshot);
    bool const refused = why && why->code() == base::ExitCode::denied;
    if (refused) {
        config::exit_for_new_credentials(*why);
    }
    trouble("login", refused ? "access denied on all nodes; a password file or command is read again" : "");
}

void Actor::quarantine(Watched const& node)
{
    if (m_options.no_quarantine) {
        return;
    }
    bool const down = node.standing == Standing::down;
    auto& ours = m_quarantined[node.address];
    if (!down && !ours) {
        return;
    }
    client::NodeStateFile file(client::NodeStateFile::path_for(m_session.settings().nodes));
    file.update([&](client::SharedState& state) {
        if (down) {
            auto& record = state.nodes[node.address];
            record.failures = std::max(record.failures, 1);
            record.quarantined_until = m_session.clock.wall() + k_quarantine;
            record.reason = node.why;
        } else {
            client::record_success(state, node.address);
        }
    });
    ours = down;
}

/// While the node is up: the name of a container that has died is known no more.
void Actor::remember_addresses(Watched const& watched)
{
    auto const* const node = node_at(m_session.settings(), watched.address);
    if (node != nullptr && !m_balancers.empty() && watched.standing == Standing::up &&
        m_session.clock.now() >= m_addresses[watched.address].looked_up + k_lookup_rest) {
        addresses_of(*node, watched.standing);
    }
}

/// Those it had last when its name is not known now. To find that out may take long, so a node that is not up keeps
/// those it has.
std::vector<std::string> const& Actor::addresses_of(config::Node const& node, Standing standing)
{
    auto& [addresses, looked_up] = m_addresses[config::label(node)];
    if (standing != Standing::up && !addresses.empty()) {
        return addresses;
    }
    looked_up = m_session.clock.now();
    try {
        auto const resolved = amqp::resolve(node.host, node.port, looked_up + k_lookup_time, m_session.stop);
        addresses.clear();
        for (auto const& one : resolved) {
            auto text = amqp::to_string(one);
            text.resize(text.rfind(':'));
            std::erase_if(text, [](char letter) { return letter == '[' || letter == ']'; });
            addresses.push_back(std::move(text));
        }
    } catch (amqp::Failure const&) { // HAProxy's servers may have the name all the same
    }
    return addresses;
}

template <typename Act>
bool Actor::at_servers_of(Watched const& watched, std::string const& what, Act const& act)
{
    auto const& address = watched.address;
    auto const* const node = node_at(m_session.settings(), address);
    if (node == nullptr) {
        return true;
    }
    auto const addresses = m_balancers.empty() ? std::vector<std::string>() : addresses_of(*node, watched.standing);
    bool done = true;
    for (auto const& balancer : m_balancers) {
        auto& left_alone = m_left_alone[balancer.place()];
        if (m_session.clock.now() < left_alone) {
            done = false;
            continue;
        }
        auto const deadline = m_session.clock.now() + k_haproxy_time;
        auto subject = balancer.place(); // then this node there, then what is done with it: each fails by itself
        try {
            auto servers = servers_of(*node, addresses, balancer.servers(deadline, m_session.stop));
            std::erase_if(servers, [this](auto const& server) {
                return !m_options.backends.empty() &&
                       std::ranges::find(m_options.backends, server.backend) == m_options.backends.end();
            });
            trouble(subject, "");
            subject += " " + address;
            auto const* const of = m_options.backends.empty() ? "" : " in the given backends";
            trouble(subject, servers.empty() ? fmt::format("haproxy {}: no server{} has the address {}",
                                                           balancer.place(), of, address)
                                             : "");
            done = done && !(servers.empty() && addresses.empty()); // one of them may be it, known by its address
            subject += " " + what;
            for (auto const& server : servers) {
                act(balancer, server, deadline);
            }
            trouble(subject, "");
        } catch (base::Error const& error) {
            trouble(subject, error.what());
            done = false;
        }
        if (m_session.clock.now() >= deadline) {
            left_alone = m_session.clock.now() + k_haproxy_rest;
        }
    }
    return done;
}

void Actor::look_at_balancers()
{
    for (auto const& node : m_session.settings().nodes) {
        Watched watched;
        watched.address = config::label(node);
        at_servers_of(watched, "look", [](auto const&, auto const&, auto) {});
    }
}

bool Actor::move_traffic(Watched const& node, Acted const& acted)
{
    auto const traffic = acted.stage == Stage::up     ? Traffic::ready
                         : acted.stage == Stage::down ? Traffic::maintenance
                                                      : Traffic::drain;
    return at_servers_of(node, "traffic", [&](auto const& balancer, auto const& server, auto deadline) {
        auto& taken = m_taken[fmt::format("{} {}/{}", balancer.place(), server.backend, server.name)];
        // Told once, it is what an administrator makes of it, unless it takes more than it may: HAProxy was started
        // anew, and has forgotten.
        if (taken != acted.since || server.traffic < traffic) {
            balancer.set(server, traffic, deadline, m_session.stop);
            taken = acted.since;
        }
    });
}

bool Actor::weigh(Watched const& node)
{
    return at_servers_of(node, "weight", [&](auto const& balancer, auto const& server, auto deadline) {
        balancer.set_weight(server, std::max(node.score.value_or(1), 1), deadline, m_session.stop);
    });
}

void Actor::run_hooks(Watched const& node, Stage stage)
{
    auto const& commands = stage == Stage::down ? m_options.on_down : m_options.on_up;
    auto const now = m_session.clock.wall();
    Event const event{.at = now,
                      .kind = stage == Stage::down ? "down" : "up",
                      .node = node.name,
                      .from = {},
                      .to = std::string(to_string(stage)),
                      .why = node.why,
                      .since = node.otherwise_since.value_or(now)};
    auto const input = event_line(event, cluster_label(m_session.settings())) + "\n";
    std::vector<base::Command> runs;
    for (auto const& command : commands) {
        base::Command run;
        run.argv = {"/bin/sh", "-c", command};
        run.environment = {"RMQHA_EVENT=" + event.kind, "RMQHA_NODE_NAME=" + node.name,
                           "RMQHA_NODE_ADDRESS=" + node.address};
        run.input = input;
        runs.push_back(std::move(run));
    }
    base::Stop const none; // what was recorded as done is told, also when we are to end: no other controller does it
    auto const results =
        base::run_all(runs, {.deadline = m_session.clock.now() + m_options.hook_time, .at_once = 8}, none);
    for (std::size_t i = 0; i < results.size(); ++i) {
        if (auto const* const error = std::get_if<base::Error>(&results[i])) {
            trouble(commands[i], fmt::format("\"{}\": {}", commands[i], error->what()));
        } else if (auto const& finished = std::get<base::Finished>(results[i]); finished.status != 0) {
            trouble(commands[i], fmt::format("\"{}\" failed with exit code {}: {}", commands[i], finished.status,
                                             finished.errors.substr(0, finished.errors.find('\n'))));
        } else {
            trouble(commands[i], "");
        }
    }
}

void Actor::rebalance()
{
    try {
        session::Management api(m_session, m_session.clock.now() + k_rebalance_time);
        queues::rebalance(api);
        auto const now = m_session.clock.wall();
        tell({.at = now,
              .kind = "rebalanced",
              .node = {},
              .from = {},
              .to = "asked the broker to rebalance queue leaders",
              .why = {},
              .since = now});
        trouble("rebalance", "");
    } catch (base::Error const& error) {
        trouble("rebalance", error.what());
    }
}

} // namespace rmqha::failover
