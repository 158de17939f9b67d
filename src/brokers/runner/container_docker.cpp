#include "base/error.hpp"
#include "base/json.hpp"
#include "runner/container_tool.hpp"
#include "runner/kubernetes_json.hpp"
#include "runner/probes.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <stdexcept>

namespace rmqha::runner {
namespace {

using base::Error;
using base::ExitCode;

class Docker final : public ContainerTool {
public:
    explicit Docker(Containers containers) : m_names(std::move(containers)) {}

    Words exec(std::string const& node, Job const& job) const override
    {
        return docker({{"exec"}, job.input.empty() ? Words{} : Words{"-i"}, {container(node)}, job.argv});
    }

    Words offline(std::string const& node, Job const& job, std::string const& image) const override
    {
        // RabbitMQ's tools find the data by the node's name. Without a network they can reach no node.
        auto const naming = is_broker_tool(job.argv.at(0)) ? Words{"-e", "RABBITMQ_NODENAME=" + node} : Words{};
        return docker({{"run", "--rm", "-i", "--network", "none", "--volumes-from", container(node)},
                       naming,
                       {"--entrypoint", job.argv.at(0), image},
                       Words(job.argv.begin() + 1, job.argv.end())});
    }

    Words act(std::string const& node, Act act, base::Duration timeout) const override
    {
        switch (act) {
        case Act::start:
            return about("start", node);
        case Act::stop: // else it is killed after 10 s
            return docker({{"stop", "-t", std::to_string(whole_seconds(timeout)), container(node)}});
        case Act::kill:
            return about("kill", node);
        case Act::pause:
            return about("pause", node);
        case Act::resume:
            return about("unpause", node);
        }
        throw std::logic_error("no such act");
    }

    Words inspect(std::string const& node, std::string const& field) const override
    {
        return docker({{"container", "inspect"}, field.empty() ? Words{} : Words{"-f", field}, {container(node)}});
    }

    Inspection inspection_of(std::string const& node, std::string_view output) const override
    {
        try {
            return read(node, base::parsed_json<nlohmann::json>(output).at(0));
        } catch (nlohmann::json::exception const&) {
            throw Error(ExitCode::unavailable, fmt::format("{}: cannot read the output of docker inspect", node));
        }
    }

    Words status(std::string const& node) const override { return about("inspect", node); }

    Words logs(std::string const& node, std::uint64_t most, Log /*which*/) const override
    {
        return docker({{"logs"}, last_lines(most), {container(node)}});
    }

    std::optional<Error> failure_of(std::string const& node, base::Finished const& finished) const override
    {
        static base::Advice const k_name =
            base::advice("See the container: {}. Another name: --runner-container NAME", base::command("docker ps -a"));
        return error_by(node, finished,
                        {{"permission denied while trying to connect", ExitCode::denied,
                          "Run this as a user who may use docker, or by sudo: --runner-sudo."},
                         {"Cannot connect to the Docker daemon", ExitCode::unavailable,
                          "Start docker, or name its host: DOCKER_HOST."},
                         {"context not found", ExitCode::config,
                          "Give one of the contexts in \"docker context ls\": --runner-context NAME"},
                         {"Error response from daemon", ExitCode::unavailable, k_name},
                         {"o such object", ExitCode::unavailable, k_name},
                         {"o such container", ExitCode::unavailable, k_name},
                         {"OCI runtime exec failed", ExitCode::unavailable, k_name}});
    }

private:
    /// Empty if it is not set.
    static std::string variable_in(nlohmann::json const& described, std::string const& name)
    {
        for (auto const& one : part_at(described, "/Config/Env")) {
            if (auto const text = text_at(one, ""); text.starts_with(name + "=")) {
                return text.substr(name.size() + 1);
            }
        }
        return {};
    }

    /// Without --hostname, it is the beginning of the container's ID. Bitnami's image names its node rabbit@localhost.
    static std::string random_host_name(nlohmann::json const& described)
    {
        constexpr std::size_t k_short_id = 12;
        auto const name = text_at(described, "/Config/Hostname");
        bool const is_node_named = variable_in(described, "BITNAMI_APP_NAME") == "rabbitmq" ||
                                   variable_in(described, "RABBITMQ_NODENAME").contains('@');
        return name.size() == k_short_id && text_at(described, "/Id").starts_with(name) && !is_node_named ? name : "";
    }

    Inspection read(std::string const& node, nlohmann::json const& described) const
    {
        auto const& state = described.at("State");
        auto const status = state.at("Status").get<std::string>();
        Inspection found{.process = status == "running"  ? ProcessState::running
                                    : status == "paused" ? ProcessState::paused
                                                         : ProcessState::stopped, // created, restarting, exited, dead
                         .container = Container{},
                         .supervision = Supervision{.supervisor = "Docker",
                                                    .state = status,
                                                    .result = exit_text(state.value("ExitCode", 0)),
                                                    .run = state.value("StartedAt", ""),
                                                    .restarts = described.value("RestartCount", 0U),
                                                    .backing_off = status == "restarting",
                                                    .out_of_memory = state.value("OOMKilled", false)},
                         .started = true};
        if (found.process == ProcessState::running) {
            found.uptime = age_at(state, "/StartedAt", std::chrono::system_clock::now());
            found.supervision->readiness = health_of_container(described);
        }
        if (described.value("/HostConfig/AutoRemove"_json_pointer, false)) {
            found.container->lost_on_stop = "its container was started with --rm, and is deleted when it stops";
        }
        if (auto const limit = described.value("/HostConfig/Memory"_json_pointer, std::uint64_t{0}); limit > 0) {
            found.container->memory_limit = found.supervision->memory_limit = limit;
        }
        found.container->probes_run_tools = runs_broker_tool(part_at(described, "/Config/Healthcheck"));
        found.container->random_host_name = random_host_name(described);
        found.data = data_directory(m_names.home + "/mnesia/" + node,
                                    [&](auto const& name) { return variable_in(described, name); });
        for (auto const& mount : described.value("Mounts", nlohmann::json::array())) {
            auto const place = mount.value("Destination", "?");
            // In Bitnami's image, the directory in the home is a link to the volume.
            if (is_within(found.data, place) ||
                (m_names.home.starts_with("/opt/bitnami/") && is_within("/bitnami/rabbitmq/mnesia", place))) {
                found.offline_image = described.at("Image").get<std::string>();
            }
        }
        return found;
    }

    std::string container(std::string const& node) const { return name_by(m_names.container, node); }
    Words about(char const* command, std::string const& node) const { return docker({{command, container(node)}}); }

    Words docker(std::initializer_list<Words> parts) const
    {
        auto const context = m_names.context.empty() ? Words{} : Words{"--context", m_names.context};
        return joined({{"docker"}, context, joined(parts)});
    }

    Containers const m_names;
};

} // namespace

std::unique_ptr<ContainerTool> make_docker_tool(Containers const& containers)
{
    return std::make_unique<Docker>(containers);
}

} // namespace rmqha::runner
