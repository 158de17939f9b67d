#include "cmd/cli/scope.hpp"

#include "cmd/cli/tree.hpp"

#include "base/file.hpp"
#include "config/configuration.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

/// Why the command cannot be limited to a vhost; null if it can.
char const* why_beyond_vhosts(Scope scope)
{
    switch (scope) {
    case Scope::cluster:
        return "acts on all vhosts at once";
    case Scope::nodes:
    case Scope::local:
        return "acts on nodes, which all vhosts share";
    case Scope::sites:
        return "acts on two whole sites";
    case Scope::vhost:
    case Scope::vhosts:
        break;
    }
    return nullptr;
}

/// A context whose cluster is about to be changed.
class ChangedContext {
public:
    explicit ChangedContext(config::Configuration& configuration) : m_configuration(configuration)
    {
        try {
            m_settings = configuration.settings();
        } catch (base::Error const&) { // the command reports it, if it needs them
        }
    }

    std::string const& vhost() const { return m_settings.vhost; }

    void require_writable(std::string const& what, bool has_dry_run) const
    {
        if (m_settings.read_only) {
            auto const cause = m_configuration.context() == nullptr || base::environment("RMQHA_READ_ONLY") == "true"
                                   ? std::string("RMQHA_READ_ONLY is set")
                                   : fmt::format(R"(context "{}" is read-only)", m_settings.context);
            throw base::Error(base::ExitCode::denied,
                              fmt::format("{}: {} would change the cluster or take its messages", cause, what),
                              has_dry_run ? "Use another context, or preview it with --dry-run."
                                          : "Use another context.");
        }
    }

    /// `vhost` is empty for what all vhosts share. A variable can narrow the fence of a context, but not lift it.
    void require_within_fence(std::string const& vhost, std::string const& breach) const
    {
        auto const* const entry = m_settings.context.empty() ? nullptr : m_configuration.context();
        auto const own = entry != nullptr && entry->source.values.contains("only_vhost")
                             ? entry->source.values.at("only_vhost")
                             : std::vector<std::string>{};
        for (auto const* const fence : {&own, &m_settings.only_vhosts}) {
            if (!fence->empty() && !std::ranges::contains(*fence, vhost)) {
                throw base::Error(base::ExitCode::denied,
                                  fmt::format(R"({} limits changes to vhost "{}", but {})",
                                              fence == &own
                                                  ? fmt::format(R"(only_vhost of context "{}")", m_settings.context)
                                                  : "RMQHA_ONLY_VHOST",
                                              fmt::join(*fence, R"(" and ")"), breach),
                                  "Nothing was changed. Use a context without this limit.");
            }
        }
    }

    void require_within_fence(std::string const& vhost) const
    {
        require_within_fence(vhost, vhost.empty() ? "this would change what all vhosts share"
                                                  : fmt::format(R"(this would change vhost "{}")", vhost));
    }

    /// `vhost`: the one that the command changes here, if its scope is a single one.
    void admit(std::string const& command, Traits const& traits, std::string const& vhost) const
    {
        require_writable(command, traits.effect == Effect::changes);
        if (auto const* const reason = why_beyond_vhosts(traits.scope)) {
            require_within_fence("", fmt::format("{} {}", command, reason));
        } else if (traits.scope == Scope::vhost) {
            require_within_fence(vhost);
        }
    }

private:
    config::Configuration& m_configuration;
    config::Settings m_settings;
};

bool is_given(CLI::App& root, std::string const& name)
{
    auto const* const option = option_of(chosen_commands(root).back(), name);
    return option != nullptr && !given_values(*option).empty();
}

bool changes_own_context(CLI::App& root, Behaviour const& command, Context& context)
{
    if (command.traits.scope == Scope::sites || (command.spares_own_context && command.spares_own_context(context))) {
        return false;
    }
    if (command.traits.scope == Scope::local) { // any other context is passed over
        auto const* const entry = is_given(root, "--name") ? nullptr : context.configuration().context();
        return entry != nullptr && entry->local;
    }
    return true;
}

} // namespace

void enforce_scope(CLI::App& root, Behaviour const& command, Context& context)
{
    auto const& traits = command.traits;
    if (!changes_cluster(traits.effect) ||
        std::ranges::any_of(command.only_reading, [](auto const* one) { return !given_values(*one).empty(); })) {
        return;
    }
    auto const name = command_name(root);
    if (!context.dry_run()) {
        ChangedContext const own(context.configuration());
        if (changes_own_context(root, command, context)) {
            own.admit(name, traits, own.vhost());
        }
        auto const target =
            command.changed_vhost != nullptr ? given_values(*command.changed_vhost) : std::vector<std::string>{};
        bool is_elsewhere = false;
        for (auto const* const option : command.changed_contexts) {
            for (auto const& other_name : given_values(*option)) {
                auto configuration = context.configuration().in_context(other_name);
                ChangedContext const other(configuration);
                other.admit(name, traits, target.empty() ? other.vhost() : target.back());
                is_elsewhere = true;
            }
        }
        if (!target.empty() && !is_elsewhere) {
            own.require_within_fence(target.back());
        }
    }
    if (traits.scope == Scope::cluster && context.settings().vhost_given && !is_given(root, "--all-vhosts")) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format(R"(vhost "{}" is given, but {} {})", context.settings().vhost, name,
                                      why_beyond_vhosts(traits.scope)),
                          "If that is what you mean, add --all-vhosts.");
    }
}

void require_writable_context(Context& context, std::string const& what)
{
    ChangedContext const own(context.configuration());
    own.require_writable(what, false);
    own.require_within_fence(own.vhost());
}

void require_within_fence(Context& context, std::string const& vhost)
{
    if (!context.dry_run()) {
        ChangedContext(context.configuration()).require_within_fence(vhost);
    }
}

} // namespace rmqha::cmd
