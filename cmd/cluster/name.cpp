#include "cmd/cluster/name.hpp"

#include "cmd/cli/command.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "config/configuration.hpp"
#include "local/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

namespace {

/// The context of this name that a configuration file has; null when there is none.
config::ContextEntry const* in_file(Context& context, std::string const& name)
{
    auto const& known = context.configuration().contexts();
    auto const entry = std::ranges::find(known, name, &config::ContextEntry::name);
    return entry != known.end() && !entry->local ? &*entry : nullptr;
}

/// Of two contexts of one name, that of the files counts: the cluster's would be out of reach.
void refuse_known_context(Context& context, std::string const& name)
{
    if (auto const* const entry = in_file(context, name)) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("context \"{}\" is defined in {}, and is not a local cluster", name, entry->path),
                          "Give a local cluster another name: --name NAME");
    }
}

} // namespace

std::string cluster_name(Context& context, std::optional<std::string> const& given)
{
    auto const& asked = context.configuration().given_context();
    if (asked.empty()) {
        auto const variable = base::environment("RMQHA_CONTEXT");
        return given.value_or(variable && in_file(context, *variable) == nullptr ? *variable : "local");
    }
    if (given.value_or(asked) != asked) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("--name {} and --context {} name different clusters", *given, asked),
                          "Leave one of them out.");
    }
    refuse_known_context(context, asked);
    return asked;
}

std::string changed_cluster_name(Context& context, std::optional<std::string> const& given)
{
    if (auto const variable = base::environment("RMQHA_CONTEXT"); variable && !given &&
                                                                  context.configuration().given_context().empty() &&
                                                                  in_file(context, *variable) != nullptr) {
        throw base::Error(
            base::ExitCode::usage, fmt::format(R"(RMQHA_CONTEXT: "{}" is not a local cluster)", *variable),
            base::advice("Name a local cluster with --name; `{}` shows them.", base::command("rmqha cluster list")));
    }
    return cluster_name(context, given);
}

bool means_local_cluster(Context& context, std::optional<std::string> const& given)
{
    auto& configuration = context.configuration();
    auto const* const entry = given ? nullptr : configuration.context();
    if (given || (entry != nullptr && entry->local)) {
        return true;
    }
    if (entry != nullptr) {
        bool const chosen = !configuration.given_context().empty() || base::environment("RMQHA_CONTEXT");
        return !chosen && local::load_manifest("local").has_value();
    }
    try {
        return configuration.text("node").empty() && configuration.text("uri").empty();
    } catch (base::Error const&) { // there is no such context: cluster_name() looks for a local cluster
        return true;
    }
}

std::string new_cluster_name(Context& context, std::optional<std::string> const& given)
{
    auto name = cluster_name(context, given);
    refuse_known_context(context, name);
    return name;
}

} // namespace rmqha::cmd
