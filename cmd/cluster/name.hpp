#pragma once

#include <optional>
#include <string>

namespace rmqha::cmd {

class Context;

/// Which local cluster is meant: that of --name (`given`), or of --context or RMQHA_CONTEXT, as a local cluster's
/// context has its name; else "local". Throws Error(usage) when the first two differ, or --context names a cluster of a
/// configuration file.
std::string cluster_name(Context& context, std::optional<std::string> const& given);
/// The same for a command that stops or removes it: also throws if only RMQHA_CONTEXT names a cluster, and no local
/// one.
std::string changed_cluster_name(Context& context, std::optional<std::string> const& given);

/// Whether a command that can show any cluster is about a local one: by --name or the context, and when nothing names a
/// cluster. The `current` context of a configuration file gives way to a local cluster called "local".
bool means_local_cluster(Context& context, std::optional<std::string> const& given);

/// cluster_name() of one that is to be: also refuses a name that a configuration file has.
std::string new_cluster_name(Context& context, std::optional<std::string> const& given);

} // namespace rmqha::cmd
