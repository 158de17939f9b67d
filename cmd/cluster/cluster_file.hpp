#pragma once

#include "cmd/cli/command.hpp"

#include "membership/blueprint.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// A cluster as a file describes it: a context's keys for its nodes and how to reach their hosts, [cluster] for what is
/// rmqha's own, [settings] for rabbitmq.conf.
class ClusterFile {
public:
    /// Throws Error(config), naming the line.
    ClusterFile(Context& context, std::string const& path);

    /// The command's, with the file's nodes in force; the command's own when the file names none.
    Context& context() { return m_own ? *m_own : m_outer; }
    membership::Blueprint const& blueprint() const noexcept { return m_blueprint; }
    /// If the file names nodes: adds a context with the cluster's name to the user's configuration, or updates the
    /// nodes of that context. Only warns if it cannot.
    void save_context();

private:
    Context& m_outer;
    std::unique_ptr<Context> m_own;
    membership::Blueprint m_blueprint;
};

/// Throws Error(usage) for nodes in containers: their files come from an image or a manifest, and would be gone with
/// the container.
void require_hosts(Context& context);

} // namespace rmqha::cmd
