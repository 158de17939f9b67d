#pragma once

#include "cmd/cli/command.hpp"

#include "deploy/cluster.hpp"

#include <filesystem>

namespace rmqha::cmd {

struct DeploymentOptions {
    std::string folder; ///< empty: the deployment's name; "-": standard output
    bool force = false;
};

struct Deployment {
    std::string name;
    std::vector<deploy::File> files;
    std::vector<std::string> notes; ///< what to know about the cluster
    std::vector<std::string> next;  ///< what to type then, in the folder
};

/// Where the files of the cluster of this name go.
std::filesystem::path folder_of(DeploymentOptions const& options, std::string const& name);

/// Writes the files, or nothing when one is there with another content. Secrets that are there stay. Throws Error.
base::ExitCode write_deployment(Context& context, DeploymentOptions const& options, Deployment const& deployment);

} // namespace rmqha::cmd
