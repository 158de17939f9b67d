#pragma once

#include "cmd/cluster/deployment.hpp"

#include "deploy/deploy.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

// What the targets of `cluster init` share. All throw Error(usage) for options that do not fit.
namespace rmqha::cmd {

struct InitOptions {
    std::string name = "rabbitmq";
    int nodes = 3;
    std::vector<std::string> hosts;
    std::string release;
    std::vector<std::string> plugins;
    std::optional<std::uint64_t> memory;
    std::optional<std::uint64_t> disk;
    std::string name_space = "default";
    std::string storage_class;
    std::vector<std::string> zones;
    std::string monitor_image;
    std::vector<std::string> clients;
    std::vector<std::string> operators;
    DeploymentOptions deployment;
};

deploy::Cluster cluster_wanted(InitOptions const& options, std::vector<std::string> hosts);
void set_memory(deploy::Cluster& cluster);
deploy::Secrets new_secrets();
void require_image(std::string const& image);

/// What an earlier run has written.
std::optional<std::string> earlier_file(InitOptions const& options, char const* name);
/// The context of docker or kubectl that rmqha.toml is to name: as given, or as it was set there since.
std::string tool_context(Context& context, InitOptions const& options);
/// The tool, told which context to use if that is known.
std::string tool_in(char const* tool, std::string const& tool_context);
/// The command that keeps rmqha with this cluster when the tool is set to another one. `current` prints its context.
std::string pin_command(InitOptions const& options, char const* current);

base::ExitCode init_kubernetes(Context& context, InitOptions const& options);
base::ExitCode init_operator(Context& context, InitOptions const& options);

} // namespace rmqha::cmd
