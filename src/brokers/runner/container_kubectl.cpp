#include "base/error.hpp"
#include "base/shell.hpp"
#include "erlang/eval.hpp"
#include "runner/container_pod.hpp"
#include "runner/container_tool.hpp"
#include "runner/stateful_set_reading.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace rmqha::runner {
namespace {

using base::Error;
using base::ExitCode;

/// Kubernetes itself starts a pod again that was deleted, and a container that has exited.
class Kubectl final : public ContainerTool {
public:
    explicit Kubectl(Containers containers) : m_names(std::move(containers)) {}

    Words exec(std::string const& node, Job const& job) const override
    {
        return kubectl({{"exec"}, job.input.empty() ? Words{} : Words{"-i"}, in_pod(node), {"--"}, job.argv});
    }

    Words offline(std::string const& node, Job const& /*job*/, std::string const& /*image*/) const override
    {
        throw Error(ExitCode::usage, fmt::format("{}: Kubernetes cannot keep a pod stopped to work on its files", node),
                    "To start the node without its data, delete its PersistentVolumeClaim, and then its pod.");
    }

    Words act(std::string const& node, Act act, base::Duration timeout) const override
    {
        switch (act) {
        case Act::start:
            return kubectl({{"wait", "--for=jsonpath={.status.phase}=Running",
                             fmt::format("--timeout={}s", whole_seconds(timeout)), "pod/" + pod(node)}});
        case Act::stop:
            return kubectl({{"delete", "pod", pod(node)}});
        case Act::kill:
            // Deleting a pod always runs its preStop hook and sends SIGTERM, and nothing in a container can send
            // SIGKILL to its first process. This ends the Erlang VM as abruptly.
            return exec(node,
                        {.argv = asking(node, erlang::eval_command(erlang::k_halt)), .input = {}, .deadline = {}});
        case Act::pause:
        case Act::resume:
            throw Error(ExitCode::usage, fmt::format("{}: Kubernetes cannot pause a pod", node),
                        "Stop or kill the node instead.");
        }
        throw std::logic_error("no such act");
    }

    Words inspect(std::string const& node, std::string const& field) const override
    {
        return kubectl(
            {{"get", "pod", pod(node), "--ignore-not-found", "-o", field.empty() ? "json" : "jsonpath=" + field}});
    }

    Inspection inspection_of(std::string const& node, std::string_view output) const override
    {
        if (output.empty()) {
            return {};
        }
        auto found = read_pod(output, {.container = container(node), .data = m_names.home + "/mnesia/" + node},
                              std::chrono::system_clock::now());
        if (!found) {
            throw Error(ExitCode::unavailable,
                        fmt::format("{}: kubectl does not show its container in the pod {}", node, pod(node)),
                        k_container_hint);
        }
        if (!found->claim.empty()) { // the claim is deleted once no pod uses it
            found->inspection.container->discard_data = {
                base::shell_line(kubectl({{"delete", "pvc", found->claim, "--wait=false"}})),
                // Its preStop hook may wait for a majority that only its replacement can restore.
                base::shell_line(kubectl({{"delete", "pod", pod(node), "--grace-period=1"}}))};
        }
        return found->inspection;
    }

    std::string pod_of(std::string const& node) const override { return pod(node); }

    std::optional<StatefulSet> stateful_set(std::string const& node,
                                            std::function<std::string(Words const&)> const& run) const override
    {
        auto const get = [&](Words const& what) { return run(kubectl({{"get"}, what, {"-o", "json"}})); };
        auto const name = set_name_of(pod(node));
        SetListing listing{};
        listing.set = name.empty() ? "" : get({"statefulset", name, "--ignore-not-found", "--show-managed-fields"});
        auto const selector = selector_of(listing.set);
        if (selector.empty()) {
            return std::nullopt;
        }
        listing.pods = get({"pods", "--selector", selector});
        listing.others = get({"persistentvolumeclaims,services"});
        listing.now = std::chrono::system_clock::now();
        auto set = read_stateful_set(listing, {.container = container(node), .data = m_names.home + "/mnesia/" + node});
        set.kubectl = base::shell_line(kubectl({}));
        return set;
    }

    Words zone_of(std::string const& machine) const override
    {
        return kubectl(
            {{"get", "node/" + machine, "-o", R"(jsonpath={.metadata.labels.topology\.kubernetes\.io/zone})"}});
    }

    Words probe_events(std::string const& pod) const override
    {
        return kubectl(
            {{"get", "events", "--field-selector", "reason=Unhealthy,involvedObject.uid=" + pod, "-o", "json"}});
    }

    Words status(std::string const& node) const override { return kubectl({{"describe", "pod", pod(node)}}); }

    Words logs(std::string const& node, std::uint64_t most, Log which) const override
    {
        return kubectl(
            {{"logs"}, which == Log::previous ? Words{"--previous"} : Words{}, last_lines(most), in_pod(node)});
    }

    std::optional<Error> failure_of(std::string const& node, base::Finished const& finished) const override
    {
        static base::Advice const k_reach = "Make sure that this works: " + base::command("kubectl get pods");
        static base::Advice const k_login =
            "Log in to the Kubernetes cluster first: " + base::command("kubectl get pods");
        static base::Advice const k_starting = "The pod may be starting: " + base::command("kubectl get pods");
        static constexpr auto* k_context =
            "Give one of the contexts in \"kubectl config get-contexts\": --runner-context NAME";
        return error_by(node, finished,
                        {{"Error from server (NotFound)", ExitCode::unavailable,
                          "Name its pod and its namespace: --runner-pod, --runner-namespace"},
                         {"Error from server (Forbidden)", ExitCode::denied,
                          "For the rights that this needs, see NODE HOSTS in rmqha(1)."},
                         {"Error from server (BadRequest)", ExitCode::unavailable, k_starting},
                         {"must be logged in to the server", ExitCode::denied, k_login},
                         {"error: context \"", ExitCode::config, k_context},
                         {"context was not found for specified context", ExitCode::config, k_context},
                         {"Unable to connect to the server", ExitCode::unavailable, k_reach},
                         {"did you specify the right host or port", ExitCode::unavailable, k_reach},
                         {"connection: container not found", ExitCode::unavailable, k_container_hint},
                         {"OCI runtime exec failed", ExitCode::unavailable, k_container_hint},
                         {"unable to upgrade connection", ExitCode::unavailable, k_starting}});
    }

private:
    static constexpr auto* k_container_hint = "Name the container that RabbitMQ runs in: --runner-container NAME";

    std::string pod(std::string const& node) const { return name_by(m_names.pod, node); }

    /// Empty: kubectl chooses.
    std::string container(std::string const& node) const
    {
        return m_names.container.empty() ? "" : name_by(m_names.container, node);
    }

    Words in_pod(std::string const& node) const
    {
        return joined({{pod(node)}, m_names.container.empty() ? Words{} : Words{"-c", container(node)}});
    }

    Words kubectl(std::initializer_list<Words> parts) const
    {
        return joined({{"kubectl"},
                       m_names.context.empty() ? Words{} : Words{"--context", m_names.context},
                       m_names.name_space.empty() ? Words{} : Words{"-n", m_names.name_space},
                       joined(parts)});
    }

    Containers const m_names;
};

} // namespace

std::unique_ptr<ContainerTool> make_kubectl_tool(Containers const& containers)
{
    return std::make_unique<Kubectl>(containers);
}

} // namespace rmqha::runner
