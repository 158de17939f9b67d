#pragma once

#include "base/advice.hpp"
#include "runner/make.hpp"
#include "runner/runner.hpp"

#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::runner {

/// What `docker inspect` or `kubectl get pod` reports of a node's container.
struct Inspection {
    ProcessState process = ProcessState::stopped;
    std::optional<Container> container{}; ///< nothing: there is no such pod just now
    std::optional<Supervision> supervision{};
    std::optional<std::chrono::seconds> uptime{}; ///< of the running container, by this host's clock
    bool started = false;                         ///< its pod is past its init containers, and is not being deleted
    bool terminating = false;                     ///< its pod has been deleted, and is not gone yet
    bool has_previous_log = false;                ///< of an earlier run, which ContainerTool::logs() leaves out
    std::string probed_pod{};                     ///< the UID of its pod, if the events of that say why its probe fails
    std::string data{};                           ///< the node's data directory; empty while there is no pod
    std::string offline_image{}; ///< for ContainerTool::offline(); empty: the node's home is on no volume
};

/// What can be asked of one container, by one deadline. Each call throws as the runner does.
struct ContainerProbe {
    std::function<Inspection()> inspect;
    std::function<base::Finished(std::vector<std::string> argv)> exec;
    std::function<std::string(std::uint64_t most)> output; ///< its last bytes
};

/// The command lines of docker or kubectl for a node that runs in a container or pod, and what their answers mean.
/// Nodes are named as the cluster names them. No shell reads the words of these lines. All functions but
/// stateful_set() are pure, and throw Error(data) when a node's container cannot have such a name.
class ContainerTool {
public:
    using Words = std::vector<std::string>;
    enum class Log { current, previous };

    ContainerTool() = default;
    ContainerTool(ContainerTool const&) = delete;
    ContainerTool& operator=(ContainerTool const&) = delete;
    virtual ~ContainerTool() = default;

    /// Runs the job's program in the node's container, with standard input if the job has some.
    virtual Words exec(std::string const& node, Job const& job) const = 0;
    /// Runs it in a temporary container of `image` that has the node's volumes. Throws Error(usage) if the tool cannot.
    virtual Words offline(std::string const& node, Job const& job, std::string const& image) const = 0;
    /// Throws Error(usage) for what the tool cannot do. `timeout`: for a node to stop in order, before it is killed.
    virtual Words act(std::string const& node, Act act, base::Duration timeout) const = 0;
    /// Prints what inspection_of() reads or, with a `field` in the tool's own notation, only that.
    virtual Words inspect(std::string const& node, std::string const& field) const = 0;
    /// Throws Error(unavailable) when the output is not what the tool usually prints.
    virtual Inspection inspection_of(std::string const& node, std::string_view output) const = 0;
    /// Prints the zone of a machine that runs containers. Empty if the tool knows no zones.
    virtual Words zone_of(std::string const& /*machine*/) const { return {}; }
    /// Prints what last_probe_failure() reads. Only for Inspection::probed_pod.
    virtual Words probe_events(std::string const& /*pod*/) const { return {}; }
    /// Empty if the tool has no pods.
    virtual std::string pod_of(std::string const& /*node*/) const { return {}; }
    /// See Runner::stateful_set(). `run` returns the output of a command line, and throws Error if that fails.
    virtual std::optional<StatefulSet> stateful_set(std::string const& /*node*/,
                                                    std::function<std::string(Words const&)> const& /*run*/) const
    {
        return std::nullopt;
    }
    /// Shows a person how the container is doing.
    virtual Words status(std::string const& node) const = 0;
    /// What the node has written to its standard output: its log, unless it is configured to have a file. About the
    /// last `most` bytes, as the tools count in lines.
    virtual Words logs(std::string const& node, std::uint64_t most, Log which) const = 0;

    /// Why the tool itself failed, by what it wrote; nothing when the program in the container did, or nothing failed.
    virtual std::optional<base::Error> failure_of(std::string const& node, base::Finished const& finished) const = 0;

protected:
    struct Trouble {
        std::string_view said;
        base::ExitCode code;
        base::Advice hint;
    };
    /// The line that the tool wrote about itself, if there is one.
    static std::optional<base::Error> error_by(std::string const& node, base::Finished const& finished,
                                               std::initializer_list<Trouble> troubles);
    /// "mq-0" for the node rabbit@mq-0.mq-nodes.default, unless the user has a name or a pattern for it.
    static std::string name_by(std::string const& pattern, std::string const& node);
    static std::int64_t whole_seconds(base::Duration time);
    /// The option that limits a log to about `most` bytes; none when there is no limit.
    static Words last_lines(std::uint64_t most);
    static Words joined(std::initializer_list<Words> parts);
};

std::unique_ptr<ContainerTool> make_docker_tool(Containers const& containers);
std::unique_ptr<ContainerTool> make_kubectl_tool(Containers const& containers);

/// The `usual` one, unless the variables of the node's container name another. Pure.
std::string data_directory(std::string const& usual, std::function<std::string(std::string const&)> const& variable);

/// For Supervision::result.
std::string exit_text(int code);

/// Whether `path` is `directory`, or lies below it.
bool is_within(std::string_view path, std::string_view directory);

} // namespace rmqha::runner
