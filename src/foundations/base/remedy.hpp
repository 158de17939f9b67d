#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rmqha::base {

/// Stands for connection options that are too long to repeat. Pasted as it is, it fails, and reaches no other cluster.
inline constexpr char const* k_context_placeholder = "--context=NAME";

/// How commands in remedies reach the cluster that they are about.
struct Reach {
    std::string context{}; ///< what --context named; empty: it was not given, and remedies do without it
    std::string local{};   ///< name of a cluster made by `rmqha cluster up`; empty: it is another one
    std::string nodes{};   ///< the --node options that were given, with those of their login, as typed; or empty
    std::string vhost{};   ///< what --vhost named, for remedies about this vhost only; or empty
};

/// The remedy with its commands as they work when typed: rmqha's own with the context, nodes and vhost that this
/// command was given, and RabbitMQ's tools through `rmqha cluster ctl` on a local cluster. Quoted words stay. What has
/// been through this once stays as it is. Pure.
std::string as_typed(std::string const& remedy, Reach const& reach);

/// A step of a remedy.
struct Advice {
    std::string text;
    std::vector<std::string> command{};  ///< without "rmqha"; empty: the step has none
    std::vector<std::string> operands{}; ///< users' names, which may look like options
};

/// "text: command; text: command", with the options that reach the cluster. Pure.
std::string remedy_of(std::vector<Advice> const& steps, Reach const& reach);

/// The number of bytes of the command line that `text` begins with; 0 if it begins with none. Pure.
std::size_t command_size(std::string_view text);

} // namespace rmqha::base
