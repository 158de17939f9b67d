#include "cmd/cli/read_only.hpp"

#include "cmd/cli/needs.hpp"
#include "cmd/cli/tree.hpp"

#include "base/file.hpp"
#include "config/configuration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::cmd {
namespace {

/// Commands that are not of Effect::reads, and yet leave the context's cluster as it is.
struct HarmlessCommand {
    char const* commands;
    char const* option = nullptr; ///< only with this one
};

constexpr auto k_harmless_commands = std::to_array<HarmlessCommand>({
    {"__*|context *|monitor *|setup export|setup backup|site status|bench report"},
    {"cluster init *|cluster tls init|cluster up"},
    {"queue inspect", "--file"},
    {"queue load|cluster secure", "--check"},
    {"queue migrate", "--plan"},
    {"cluster *", "--emit"},
});

void require_writable(config::Configuration& configuration, std::string const& what, bool has_dry_run)
{
    config::Settings const* settings = nullptr;
    try {
        settings = &configuration.settings();
    } catch (base::Error const&) { // the command reports it, if it needs them
        return;
    }
    if (settings->read_only) {
        auto const cause = configuration.context() == nullptr || base::environment("RMQHA_READ_ONLY") == "true"
                               ? std::string("RMQHA_READ_ONLY is set")
                               : fmt::format(R"(context "{}" is read-only)", settings->context);
        throw base::Error(base::ExitCode::denied,
                          fmt::format("{}: {} would change the cluster or take its messages", cause, what),
                          has_dry_run ? "Use another context, or preview it with --dry-run." : "Use another context.");
    }
}

/// Whether the command works on the cluster of the context in force.
bool uses_own_context(CLI::App& root, Context& context)
{
    auto const is_given = [&](char const* option) { return !given_values(root, option).empty(); };
    auto const needs = needs_of(command_name(root));
    if (!has(needs, Need::nodes)) { // those for local clusters pass over any other context
        auto const* const entry =
            has(needs, Need::context) && !is_given("--name") ? context.configuration().context() : nullptr;
        return entry != nullptr && entry->local;
    }
    return !is_given("--contexts") && !(is_given("--prepare") && is_given("--to-context"));
}

} // namespace

void refuse_changes_if_read_only(CLI::App& root, Context& context, Effect effect)
{
    auto const command = command_name(root);
    if (effect == Effect::reads || context.dry_run() ||
        std::ranges::any_of(k_harmless_commands, [&](HarmlessCommand const& one) {
            return is_among(command, one.commands) &&
                   (one.option == nullptr || !given_values(root, one.option).empty());
        })) {
        return;
    }
    if (uses_own_context(root, context)) {
        require_writable(context.configuration(), command, effect == Effect::plans);
    }
    for (auto const* const option : {"--to-context", "--active", "--standby", "--contexts"}) {
        for (auto const& name : given_values(root, option)) {
            auto other = context.configuration().in_context(name);
            require_writable(other, command, effect == Effect::plans);
        }
    }
}

void require_writable_context(Context& context, std::string const& what)
{
    require_writable(context.configuration(), what, false);
}

} // namespace rmqha::cmd
