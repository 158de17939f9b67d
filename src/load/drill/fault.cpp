#include "drill/fault.hpp"

#include "base/error.hpp"
#include "base/process.hpp"
#include "base/stop.hpp"
#include "erlang/eval.hpp"
#include "runner/runner.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <future>
#include <list>
#include <utility>

namespace rmqha::drill {

using base::Error;
using base::ExitCode;
using runner::Act;
using namespace std::chrono_literals;

namespace {

constexpr auto k_tool_time = 2min; // for one of the broker's own tools
constexpr auto k_act_time = 3min;  // for a node to stop in order
constexpr auto k_boot_time = 3min; // for a node to serve and see all others

constexpr auto k_names = std::to_array<std::pair<FaultKind, std::string_view>>({
    {FaultKind::kill, "kill"},
    {FaultKind::pause, "pause"},
    {FaultKind::stop_app, "stop-app"},
    {FaultKind::restart, "restart"},
    {FaultKind::partition, "partition"},
    {FaultKind::close_connections, "close-connections"},
    {FaultKind::memory_alarm, "memory-alarm"},
    {FaultKind::drain, "drain"},
    {FaultKind::command, "exec"},
});

/// What takes too long could not be done: the command's own deadline has not passed by that.
template <typename Work>
auto in_time(Work const& work)
{
    try {
        return work();
    } catch (Error const& error) {
        throw Error(error.code() == ExitCode::timeout ? ExitCode::unavailable : error.code(), error.what(),
                    error.hint());
    }
}

/// Does `work` for all items at the same time. Waits for all, and throws what the first has thrown.
template <typename Items, typename Work>
void for_all_at_once(Items& items, Work const& work)
{
    std::vector<std::future<void>> results;
    for (auto& item : items) {
        results.push_back(
            std::async(items.size() == 1 ? std::launch::deferred : std::launch::async, [&] { work(item); }));
    }
    for (auto& result : results) {
        result.get();
    }
}

std::vector<std::string> nodes_outside(std::vector<std::string> const& group, Site const& site)
{
    auto others = site.nodes;
    std::erase_if(others, [&](auto const& node) { return std::ranges::count(group, node) > 0; });
    return others;
}

/// What a fault does to one node.
class BrokenNode {
public:
    BrokenNode(FaultKind kind, std::string node, Site const& site) : m_kind(kind), m_node(std::move(node)), m_site(site)
    {
    }

    /// `group`: all nodes that are broken, this one too.
    void begin(std::vector<std::string> const& group)
    {
        auto const& stop = m_site.stop;
        switch (m_kind) {
        case FaultKind::kill:
            return act(m_node, Act::kill, stop);
        case FaultKind::pause:
            return act(m_node, Act::pause, stop);
        case FaultKind::stop_app:
            tool({"rabbitmqctl", "stop_app"}, stop);
            return;
        case FaultKind::restart:
            m_restarting = true;
            act(m_node, Act::stop, stop);
            act(m_node, Act::start, stop);
            m_restarting = false;
            return;
        case FaultKind::partition:
            eval(erlang::k_disconnect, stop,
                 {group.size() == 1 ? "connected" : erlang::list(nodes_outside(group, m_site))});
            return;
        case FaultKind::close_connections:
            eval(erlang::k_close_connections, stop);
            return;
        case FaultKind::memory_alarm:
            m_watermark = eval(erlang::k_memory_watermark, stop);
            tool({"rabbitmqctl", "set_vm_memory_high_watermark", "0.0001"}, stop);
            return;
        case FaultKind::drain:
            tool({"rabbitmq-upgrade", "drain"}, stop);
            return;
        case FaultKind::command:
            break;
        }
        throw std::logic_error("not a fault of a node");
    }

    /// All but a partition, and what revive() does.
    void undo()
    {
        switch (m_kind) {
        case FaultKind::stop_app:
            start_app();
            break;
        case FaultKind::memory_alarm:
            restore_watermark();
            break;
        case FaultKind::drain:
            tool({"rabbitmq-upgrade", "revive"}, m_never);
            break;
        case FaultKind::kill:
            warn_if_restarted();
            break;
        case FaultKind::restart:
            if (m_restarting) { // its process may still be about to end
                act(m_node, Act::stop, m_never);
                act(m_node, Act::start, m_never);
                m_restarting = false;
            }
            break;
        default:
            break;
        }
    }

    /// A node that stands still goes on, one without a process is started.
    void revive()
    {
        switch (in_time([&] { return m_site.runner.state(m_node, m_site.clock.now() + k_act_time, m_never); })) {
        case runner::ProcessState::stopped:
            return act(m_node, Act::start, m_never);
        case runner::ProcessState::paused:
            return act(m_node, Act::resume, m_never);
        case runner::ProcessState::running:
            break;
        }
    }

    void reconnect(std::vector<std::string> const& peers) const
    {
        eval(erlang::k_reconnect, m_never, {erlang::list(peers)});
    }

private:
    void act(std::string const& node, Act act, base::Stop const& stop) const
    {
        in_time([&] { m_site.runner.act(node, act, m_site.clock.now() + k_act_time, stop); });
    }

    void warn_if_restarted() const
    {
        auto const now = in_time([&] { return m_site.runner.status(m_node, m_site.clock.now() + k_act_time, m_never); });
        if (now.process == runner::ProcessState::running && now.supervision && now.supervision->restarts > 0) {
            m_site.warn(fmt::format("{} started {} again before --hold was over, so it was down for less than that",
                                    now.supervision->supervisor, m_node));
        }
    }

    std::string tool(std::vector<std::string> const& argv, base::Stop const& stop) const
    {
        return in_time([&] {
            return runner::run_well(m_site.runner, m_node,
                                    {.argv = argv, .input = {}, .deadline = m_site.clock.now() + k_tool_time}, stop);
        });
    }

    std::string eval(erlang::Script script, base::Stop const& stop, std::vector<std::string> const& values = {}) const
    {
        return tool(erlang::eval_command(script, values), stop);
    }

    /// A stop that was interrupted goes on in the node, which cannot start before it is over.
    void start_app()
    {
        for (auto const deadline = m_site.clock.now() + k_tool_time;;) {
            try {
                tool({"rabbitmqctl", "start_app"}, m_never);
                return;
            } catch (Error const&) {
                if (m_site.clock.now() >= deadline) {
                    throw;
                }
            }
            m_site.clock.sleep_until(m_site.clock.now() + 1s, m_never);
        }
    }

    void restore_watermark()
    {
        if (m_watermark.empty()) {
            return; // never lowered
        }
        // "0.6", "{absolute,1000000}", or "{absolute,\"2GB\"}".
        auto const first = m_watermark.find_first_of("0123456789");
        auto const value = m_watermark.substr(first, m_watermark.find_first_of("\"}\r\n", first) - first);
        std::vector<std::string> argv{"rabbitmqctl", "set_vm_memory_high_watermark"};
        if (m_watermark.find("absolute") != std::string::npos) {
            argv.emplace_back("absolute");
        }
        argv.push_back(value);
        tool(argv, m_never);
        await_memory();
    }

    /// Until the node's alarm is gone, which blocks publishers everywhere.
    void await_memory()
    {
        for (auto const deadline = m_site.clock.now() + k_tool_time;
             eval(erlang::k_has_memory_alarm, m_never).starts_with("true");) {
            if (m_site.clock.now() >= deadline) {
                throw Error(ExitCode::unavailable, m_node + ": its memory alarm does not clear",
                            "Check its memory use: " + base::command("rmqha monitor status"));
            }
            m_site.clock.sleep_until(m_site.clock.now() + 1s, m_never);
        }
    }

    FaultKind const m_kind;
    std::string const m_node;
    Site const& m_site;
    base::Stop m_never;
    std::string m_watermark; ///< before the alarm
    bool m_restarting = false;
};

class NodeFault final : public Fault {
public:
    NodeFault(FaultKind kind, std::vector<std::string> nodes, Site site)
        : m_kind(kind), m_nodes(std::move(nodes)), m_site(std::move(site))
    {
        for (auto const& node : m_nodes) {
            m_broken.emplace_back(kind, node, m_site);
        }
    }

    void begin() override
    {
        m_begun = true;
        for_all_at_once(m_broken, [this](BrokenNode& node) { node.begin(m_nodes); });
    }

    void mend() override
    {
        if (!m_begun) {
            return;
        }
        if (m_kind == FaultKind::partition) {
            rejoin();
        }
        for_all_at_once(m_broken, [](BrokenNode& node) {
            node.undo();
            node.revive();
        });
        make_whole();
        m_begun = false; // else it is to be tried again
    }

private:
    void restart(std::vector<std::string> const& nodes)
    {
        for (auto const act : {Act::stop, Act::start}) {
            for (auto const& node : nodes) {
                in_time([&] { m_site.runner.act(node, act, m_site.clock.now() + k_act_time, m_never); });
            }
        }
        m_site.await(nodes, k_boot_time);
    }

    /// The nodes take each other's cookie again, and start afresh one after the other: a partition stays until the
    /// nodes of one side have, and RabbitMQ up to 4.2 makes one of all nodes of it, to which only the first may stay as
    /// it is.
    void rejoin()
    {
        auto const peers = nodes_outside(m_nodes, m_site);
        for_all_at_once(m_broken, [&](BrokenNode const& node) { node.reconnect(peers); });
        restart(m_nodes);
        for (std::size_t i = 1; i < peers.size(); ++i) {
            restart({peers[i]});
        }
    }

    /// A node that was silent for long may have been given up: then its peers and it do not speak again by themselves.
    void make_whole()
    {
        if (m_kind != FaultKind::pause) {
            m_site.await(m_nodes, k_boot_time); // they may still be starting
        }
        constexpr auto k_by_itself = 45s;
        try {
            m_site.await(m_site.nodes, k_by_itself);
        } catch (Error const&) {
            m_site.before_restart();
            rejoin();
            m_site.await(m_site.nodes, k_boot_time);
        }
    }

    FaultKind const m_kind;
    std::vector<std::string> const m_nodes;
    Site const m_site;
    std::list<BrokenNode> m_broken;
    base::Stop m_never;
    bool m_begun = false;
};

class CommandFault final : public Fault {
public:
    CommandFault(OwnFault own, base::Clock& clock, base::Stop const& stop, std::function<void()> whole)
        : m_own(std::move(own)), m_clock(clock), m_stop(stop), m_whole(std::move(whole))
    {
    }

    void begin() override
    {
        m_begun = true;
        run(m_own.begin, m_stop);
    }

    void mend() override
    {
        if (!m_begun) {
            return;
        }
        if (!m_own.mend.empty()) {
            run(m_own.mend, m_never);
        }
        m_begun = false; // trying again would only wait once more
        m_whole();
    }

private:
    void run(std::string const& command, base::Stop const& stop) const
    {
        auto nodes = m_own.more_nodes;
        nodes.push_back(m_own.node);
        for_all_at_once(nodes, [&](std::string const& node) { run_for(node, command, stop); });
    }

    void run_for(std::string const& node, std::string const& command, base::Stop const& stop) const
    {
        base::Command shell;
        shell.argv = {"/bin/sh", "-c", command};
        shell.environment = {"RMQHA_DRILL_NODE=" + node};
        auto const finished = in_time([&] { return base::run(shell, m_clock.now() + m_own.patience, stop); });
        if (finished.status != 0) {
            throw Error(ExitCode::unavailable,
                        fmt::format("\"{}\" ended with {}: {}", command, finished.status,
                                    finished.errors.empty() ? finished.output : finished.errors),
                        "");
        }
    }

    OwnFault const m_own;
    base::Clock& m_clock;
    base::Stop const& m_stop;
    base::Stop m_never;
    std::function<void()> m_whole;
    bool m_begun = false;
};

} // namespace

std::string_view to_string(FaultKind kind)
{
    return std::ranges::find(k_names, kind, &std::pair<FaultKind, std::string_view>::first)->second;
}

std::string_view cost_of(FaultKind kind)
{
    switch (kind) {
    case FaultKind::pause:
        return "its clients get no answers, and queues without a replica elsewhere are unavailable";
    case FaultKind::partition:
        return "it is disconnected from the other nodes, and all nodes are restarted afterwards, one by one";
    case FaultKind::close_connections:
        return "its clients lose their connections";
    case FaultKind::memory_alarm:
        return "all publishers in the cluster are blocked";
    case FaultKind::command:
        return "the cluster suffers whatever that command causes";
    default:
        return "its clients lose their connections, and queues without a replica elsewhere are unavailable";
    }
}

std::vector<FaultKind> node_faults()
{
    std::vector<FaultKind> kinds;
    for (auto const& [kind, name] : k_names) {
        if (kind != FaultKind::command) {
            kinds.push_back(kind);
        }
    }
    return kinds;
}

std::unique_ptr<Fault> make_group_fault(FaultKind kind, std::vector<std::string> const& nodes, Site const& site)
{
    return std::make_unique<NodeFault>(kind, nodes, site);
}

std::unique_ptr<Fault> make_own_fault(OwnFault own, base::Clock& clock, base::Stop const& stop,
                                      std::function<void()> whole)
{
    return std::make_unique<CommandFault>(std::move(own), clock, stop, std::move(whole));
}

} // namespace rmqha::drill
