#pragma once

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/process.hpp"
#include "runner/stateful_set.hpp"
#include "runner/supervision.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

/// How rmqha gets at what a node has on its host and tells no client: its own tools, its service, its files.
namespace rmqha::runner {

/// A program and its arguments, as they are: no shell ever splits or expands them, on the node's host neither.
struct Job {
    std::vector<std::string> argv; ///< one of the broker's tools (rabbitmqctl, …) is told to ask the node it is run for
    std::string input;             ///< what the program reads from its standard input
    base::TimePoint deadline;
    bool is_question = false; ///< see question()
};

/// What can be done to a node's process, whatever starts it there.
enum class Act {
    start,  ///< returns before it serves; nothing happens to one that runs
    stop,   ///< in order, and returns when it is gone; nothing happens to one that does not run
    kill,   ///< SIGKILL; where something watches over the service, that may start it again
    pause,  ///< SIGSTOP
    resume, ///< SIGCONT
};

enum class ProcessState { running, paused, stopped };

/// What runs a node.
enum class Platform {
    host,       ///< systemd, the user's own commands, or `rmqha cluster up`
    docker,     ///< may restart a container that exits by itself, but not one that was stopped
    kubernetes, ///< replaces a stopped pod at once, from the same image: a node cannot be kept stopped, or paused
};

/// Where a node keeps what matters when it does not start.
struct Places {
    std::string log; ///< "/var/log/rabbitmq/rabbit@a.log"
    /// Files that may have what it printed before it had a log; those of standard output first.
    std::vector<std::string> outputs = {};
    std::string data;          ///< the folder of its database: "/var/lib/rabbitmq/mnesia/rabbit@a"
    std::string cookie;        ///< the file of its Erlang cookie
    std::string settings = {}; ///< a file of settings that rmqha may write, read beside the node's own rabbitmq.conf
    Platform platform = Platform::host;
    /// `log` is a container's output, and the command line that prints it. It has no rotated files, and it is deleted
    /// with the container or pod: even if it begins with a start of the node, the node may have run before.
    bool log_is_output = false;
    std::string status_command = {}; ///< shows how its service, container or pod is doing

    // Only on a host:
    std::string config = {}; ///< its rabbitmq.conf
    std::string pid_file = {};
    std::string unit = {};         ///< of systemd; empty if there is none
    bool unit_has_journal = false; ///< the node's standard output goes there
    bool log_is_journal = false;   ///< `log` is the command line that prints it
    bool is_confirmed = false;     ///< by the running node; else all this is from its configuration
    std::string doubt = {};        ///< why `data` may be wrong; empty: there is no reason
    std::string next_data = {};    ///< what its unit would use in place of `data` after a restart; empty: the same
    std::string next_doubt = {};   ///< why that is not known of a running node; empty: it is
    bool log_is_lost = false;      ///< it logs to its standard output, and was not started by its unit
};

/// How Docker or Kubernetes has set up a node's container.
struct Container {
    /// A preStop hook drains the node. That hook never ends on a node that was drained before: do not drain it first.
    bool drains_on_stop = false;
    bool restarts_when_drained = false; ///< its liveness probe asks a port that maintenance mode closes
    std::string lost_on_stop{};         ///< why it must not be stopped: "its data is in an emptyDir"; empty: it may
    /// Command lines that delete its data for good and let it start empty; only on Kubernetes, and only if known.
    std::vector<std::string> discard_data{};
    std::optional<std::uint64_t> memory_limit{}; ///< as in Supervision
    bool probes_run_tools = false; ///< its probes or its health check start one of RabbitMQ's tools now and then
    /// The host name that Docker has made up for it. The node is named after it, and so is the directory of its data.
    /// Empty if the container has a fixed host name, or the node a fixed name.
    std::string random_host_name{};
};

struct Status {
    ProcessState process = ProcessState::stopped;
    std::optional<Supervision> supervision{};     ///< nothing: no supervisor knows the node
    std::optional<Container> container{};         ///< nothing for a node on a host, or while its pod does not exist
    std::string pid{};                            ///< on a host, if it is known
    std::optional<std::chrono::seconds> uptime{}; ///< of that process
};

/// One of RabbitMQ's tools was not started, because it could have got the node killed. See Runner::lack_of_memory().
class NoRoom : public base::Error {
public:
    static base::Advice remedy()
    {
        return "Raise the container's memory limit. To see what takes the memory: " +
               base::command("rmqha monitor usage");
    }
    explicit NoRoom(std::string const& message) : Error(base::ExitCode::no, message, remedy()) {}
};

/// Whether a tool may start there all the same. `lack`: see Runner::lack_of_memory(). Called from any thread, one at a
/// time.
using Consent = std::function<bool(std::string const& node, std::string const& lack)>;

/// The last `most` bytes of a file.
struct FileEnd {
    std::string path;
    std::uint64_t most = UINT64_MAX;
};
/// Error(data) if there is no such file.
using FileText = std::variant<std::string, base::Error>;

/// A file on a node's host, as it comes: never more than a block of it is held.
class Stream {
public:
    Stream() = default;
    Stream(Stream const&) = delete;
    Stream& operator=(Stream const&) = delete;
    virtual ~Stream() = default;

    /// The next bytes; empty at the end. Throws Error when the host cannot be reached or the file not be read, or at
    /// the deadline (timeout); Interrupted on a stop.
    virtual std::string next(base::TimePoint deadline, base::Stop const& stop) = 0;
};

/// Nodes are named as the cluster names them ("rabbit@a"). What cannot be done at all - the host is not reached, it
/// does not know us, there is no such program - is an Error: unavailable, denied, timeout, config. What a program says
/// of itself is its exit status. Every function throws Interrupted on a stop; all are thread-safe.
class Runner {
public:
    Runner() = default;
    Runner(Runner const&) = delete;
    Runner& operator=(Runner const&) = delete;
    virtual ~Runner() = default;

    /// Runs it to its end, or kills it at its deadline.
    virtual base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) = 0;
    /// Each of RabbitMQ's tools is an Erlang VM, which counts towards the memory limit of the node's container. This
    /// says how much room there is, if that is too little; else it is empty. run() then throws NoRoom, unless it has
    /// consent.
    virtual std::string lack_of_memory(std::string const& /*node*/, base::TimePoint /*deadline*/,
                                       base::Stop const& /*stop*/)
    {
        return {};
    }
    /// Null: there is none, as at first.
    virtual void set_consent(Consent const& /*consent*/) {}
    /// As run(), for a command on the files in the home of a stopped node: mv, cp, `rabbitmqctl force_boot`. Docker
    /// runs it in a temporary container with the node's volumes. Kubernetes cannot, and Error(usage) is thrown.
    virtual base::Finished run_offline(std::string const& node, Job const& job, base::Stop const& stop)
    {
        return run(node, job, stop);
    }
    virtual void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) = 0;
    /// Keeps the procedures of other users and hosts away from the nodes' hosts while the result lives, as far as those
    /// can be reached. Throws Error(unavailable) if one is at work. Containers and pods are not locked.
    virtual std::vector<std::unique_ptr<Stream>> lock_hosts(base::Stop const& /*stop*/) { return {}; }
    /// Throws Error(denied) if Kubernetes would refuse Act::stop.
    virtual void require_right_to_stop(std::string const& /*node*/, base::TimePoint /*deadline*/,
                                       base::Stop const& /*stop*/)
    {
    }
    virtual Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) = 0;
    ProcessState state(std::string const& node, base::TimePoint deadline, base::Stop const& stop)
    {
        return status(node, deadline, stop).process;
    }
    /// As in status(), but a host is not asked.
    virtual std::optional<Container> container(std::string const& /*node*/, base::TimePoint /*deadline*/,
                                               base::Stop const& /*stop*/)
    {
        return std::nullopt;
    }
    /// The one that its pod belongs to, whether or not that exists just now. Nothing on other platforms, or if the pod
    /// has none.
    virtual std::optional<StatefulSet> stateful_set(std::string const& /*node*/, base::TimePoint /*deadline*/,
                                                    base::Stop const& /*stop*/)
    {
        return std::nullopt;
    }
    /// The zone of the Kubernetes node that runs its pod. Empty on other platforms, or if there is no such label.
    virtual std::string zone(std::string const& /*node*/, base::TimePoint /*deadline*/, base::Stop const& /*stop*/)
    {
        return {};
    }

    virtual Platform platform(std::string const& /*node*/) const { return Platform::host; }
    /// Its name; empty on other platforms.
    virtual std::string pod(std::string const& /*node*/) const { return {}; }
    /// As in places(), but nothing is asked.
    virtual std::string cookie_file(std::string const& node) const = 0;
    virtual Places places(std::string const& node, base::TimePoint deadline, base::Stop const& stop) = 0;
    /// The last `most` bytes of a file; all of a shorter one. Docker reads the home of a stopped container, too. The
    /// log of a pod begins with that of its previous container, if Kubernetes has restarted it.
    virtual std::unique_ptr<Stream> read(std::string const& node, std::string const& path,
                                         std::uint64_t most = UINT64_MAX) = 0;
    /// Reads several small files, on a host in one go.
    virtual std::vector<FileText> read_all(std::string const& node, std::vector<FileEnd> const& files,
                                           base::TimePoint deadline, base::Stop const& stop);
    /// Only where Places::unit is not empty: what `journalctl` prints with these options.
    virtual std::unique_ptr<Stream> read_journal(std::string const& node, std::vector<std::string> const& options);

    /// The command line that a person would type here for the same, quoted for a shell.
    virtual std::string describe(std::string const& node, std::vector<std::string> const& argv) const = 0;
    virtual std::string describe(std::string const& node, Act act) const = 0;
    /// The same for waiting until its pod is ready, or its container's health check has passed or failed; empty on a
    /// host.
    virtual std::string describe_wait_for_ready(std::string const& /*node*/) const { return {}; }
    virtual std::string describe_offline(std::string const& node, std::vector<std::string> const& argv) const
    {
        return describe(node, argv);
    }
};

} // namespace rmqha::runner
