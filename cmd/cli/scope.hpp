#pragma once

#include "cmd/cli/command.hpp"

// How far a change may reach: a context can be read-only, or fenced by only_vhost, and a vhost can be given.
namespace rmqha::cmd {

/// For the chosen command, before it begins. Throws Error(denied) if it would change the cluster of a read-only
/// context, or something outside a fence; and Error(usage) if a vhost is given that cannot limit it.
void enforce_scope(CLI::App& root, Behaviour const& command, Context& context);

/// Throws Error(denied) if the context in force does not allow a change of its vhost. `what`: an option.
void require_writable_context(Context& context, std::string const& what);

/// Throws Error(denied) if only_vhost does not have this vhost, unless in a dry run. "" stands for what all vhosts
/// share.
void require_within_fence(Context& context, std::string const& vhost);

} // namespace rmqha::cmd
