#include "cmd/cli/shared.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/program.hpp"
#include "cmd/cli/tree.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/secrets.hpp"
#include "base/stop.hpp"
#include "login/credentials.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;

/// For the password command, and for a person at the prompt, when no --deadline says otherwise.
constexpr auto k_login_time = std::chrono::seconds(60);

/// A line from standard input, without its end; nothing at the end of the input. Throws Interrupted on a stop.
std::optional<std::string> read_line(base::Stop const& stop)
{
    std::string line;
    while (true) {
        std::array<pollfd, 2> waits{{{STDIN_FILENO, POLLIN, 0}, {stop.fd(), POLLIN, 0}}};
        ::poll(waits.data(), waits.size(), -1);
        stop.throw_if_requested();
        if (waits[0].revents == 0) {
            continue;
        }
        char letter = 0;
        if (::read(STDIN_FILENO, &letter, 1) <= 0) {
            return std::nullopt;
        }
        if (letter == '\n') {
            return line;
        }
        line += letter;
    }
}

bool writable_by_others(std::string const& path)
{
    struct stat info {};
    return ::stat(path.c_str(), &info) == 0 && (info.st_mode & (S_IWGRP | S_IWOTH)) != 0;
}

class CommandContext final : public Context {
public:
    CommandContext(Environment const& environment, output::Console& output, SharedOptions const& options,
                   config::Configuration& configuration)
        : Context(output, environment.stop, environment.clock, environment.network),
          m_environment(environment),
          m_options(options),
          m_configuration(configuration),
          m_confirmation(std::bind_front(&CommandContext::ask, this), options.yes, options.accepted),
          m_start(environment.clock.now())
    {
    }

    config::Settings const& settings() override
    {
        auto const& settings = m_configuration.settings();
        if (!std::exchange(m_noted, true)) {
            std::ranges::for_each(settings.notes, [this](std::string const& note) { console.note(note); });
        }
        return settings;
    }
    config::Configuration& configuration() override { return m_configuration; }
    output::Format format() const override
    {
        using enum SharedOptions::Format;
        return m_options.format == json     ? output::Format::json
               : m_options.format == ndjson ? output::Format::ndjson
                                            : output::Format::table;
    }
    bool wants_csv() const override { return m_options.format == SharedOptions::Format::csv; }
    bool is_typed(std::string const& option) const override { return m_options.typed.contains(option); }
    void restart_default_deadline() override
    {
        if (!m_configuration.deadline()) {
            m_start = clock.now() - m_asked;
        }
        m_deadline = base::k_never;
    }
    bool dry_run() const override { return m_options.dry_run; }
    Confirmation& confirmation() override { return m_confirmation; }

    base::Credentials const& credentials() override
    {
        if (!m_credentials) {
            auto const start = clock.now();
            auto const until = start + settings().deadline.value_or(k_login_time); // a person's
            // Who sits at a terminal may be asked by a password command, too: for a second factor, or a key's password.
            bool by_person = !settings().deadline && ::isatty(STDERR_FILENO) == 1;
            config::CredentialSources sources;
            sources.variable = base::environment("RMQHA_PASSWORD").value_or("");
            sources.variable_first = password_in_file();
            warn_of_open_places();
            sources.warn = [&talk = console](std::string const& text) { talk.warn(text); };
            sources.ask = [&](std::string const& prompt) {
                by_person = true;
                return config::ask_password(prompt, until, stop);
            };
            m_credentials =
                login::obtain_credentials(settings(), sources, by_person ? until : std::min(until, m_deadline), stop);
            m_asked += by_person ? clock.now() - start : base::Duration::zero();
        }
        return *m_credentials;
    }

    base::TimePoint deadline(base::milliseconds default_time) override
    {
        auto const time = m_configuration.deadline().value_or(default_time);
        auto const start = m_start + m_asked;
        auto const most = std::chrono::duration_cast<base::milliseconds>(base::k_never - start);
        m_deadline = time < most ? start + time : base::k_never;
        return m_deadline;
    }

private:
    bool ask(std::string const& question)
    {
        if (m_options.yes) {
            if (!is_typed("--yes")) { // perhaps set long ago, for something else
                console.warn(fmt::format("{}: not asking, because RMQHA_YES is set", question));
            }
            return true;
        }
        if (m_environment.confirm) {
            return m_environment.confirm(question);
        }
        if (::isatty(STDIN_FILENO) != 1 || ::isatty(STDERR_FILENO) != 1) {
            throw Error(ExitCode::usage, question + ": cannot ask for confirmation without a terminal",
                        m_options.has_dry_run ? "Confirm with --yes, or preview the changes with --dry-run."
                                              : "Confirm with --yes.");
        }
        console.ask(question + "? [y/N] ");
        auto const start = clock.now();
        auto const answer = read_line(stop);
        m_asked += clock.now() - start;
        return answer == "y" || answer == "Y" || answer == "yes";
    }

    /// By a flag, or a variable of the environment.
    bool given(std::string const& name) const
    {
        return is_typed(config::flag_name(name)) || base::environment(config::variable_name(name).c_str());
    }

    bool password_in_file()
    {
        bool const by_uri = !settings().uri_password.empty() && (given("uri") || settings().context.empty());
        return !by_uri && !given("password_file") && !given("password_command");
    }

    /// Warns of a password that other users may read, or of a command that they may change.
    void warn_of_open_places()
    {
        if (!settings().uri_password.empty() && is_typed("--uri")) {
            console.warn("--uri: other users of this machine can see the password; use --password-file or "
                         "RMQHA_PASSWORD instead");
        }
        bool const via_password = base::has_url_password(m_configuration.text("via"));
        if (via_password && is_typed("--via")) {
            console.warn("--via: other users of this machine can see the password; use RMQHA_VIA or a context instead");
        }
        auto const* const context = m_configuration.context();
        if (context == nullptr || !password_in_file()) {
            return;
        }
        bool const has_password = !settings().uri_password.empty() || (via_password && !given("via"));
        if (has_password && base::readable_by_others(context->path)) {
            console.warn(
                fmt::format("{} contains a password and other users can read it; set its mode to 0600", context->path));
        }
        bool const for_token = !settings().token.command.empty() && !given("token_command");
        if ((for_token || !settings().password_command.empty()) && writable_by_others(context->path)) {
            console.warn(fmt::format("{} sets {}_command, which rmqha runs, and other users can write to the "
                                     "file; set its mode to 0600",
                                     context->path, for_token ? "token" : "password"));
        }
    }

    Environment const& m_environment;
    SharedOptions const& m_options;
    config::Configuration& m_configuration;
    Confirmation m_confirmation;
    bool m_noted = false;
    base::TimePoint m_start;
    base::Duration m_asked{0}; ///< time the user took to answer
    base::TimePoint m_deadline = base::k_never;
    std::optional<base::Credentials> m_credentials;
};

/// What any source says for one of config::options(). Empty also if the settings are refused: the command reports that.
std::string setting_of(Context& context, std::string const& name)
{
    try {
        return context.configuration().text(name);
    } catch (Error const&) {
        return {};
    }
}

OptionCondition with_setting(std::string const& name, std::vector<std::string> const& values)
{
    return [=](Context& context) { return std::ranges::contains(values, setting_of(context, name)); };
}

} // namespace

void add_shared_options(Command root, SharedOptions& options)
{
    using output::Color;
    using Format = SharedOptions::Format;
    auto const context = root.under("Context");
    context.add_text("--context", options.context, "CONTEXT", "named cluster from the configuration file");
    context.add_text("--config", options.config, "FILE", "use this configuration file instead of the default ones");

    // What is given of these, make_configuration() reads from the tree.
    for (auto const& option : config::options()) {
        auto const flag = config::flag_name(option.name);
        auto* const added = option.metavar.empty()
                                ? root.app().add_flag(flag, option.help)
                                : root.app().add_option_function<std::vector<std::string>>(
                                      flag, [](std::vector<std::string> const& /*values*/) {}, option.help);
        if (!option.metavar.empty()) {
            added->type_name(option.metavar);
            if (!option.repeatable) {
                added->expected(1);
            }
        }
        added->group(option.group);
    }

    root.unused_if({"--token-scope", "--token-audience", "--token-cacert"}, with_setting("token_endpoint", {""}),
                   "add --token-endpoint");
    root.unused_if({"--runner-container", "--runner-pod"}, with_setting("runner.kind", {"local", "ssh"}),
                   "it is for --runner-kind docker or kubectl");
    root.unused_if({"--runner-user", "--runner-service"}, with_setting("runner.kind", {"docker", "kubectl"}),
                   "it is for hosts, not for containers");

    root.under("Nodes").add_duration(k_wait_for_broker, options.wait_for_broker,
                                     "first wait up to this long for a broker that is still starting");

    auto const output = root.under(k_output_group);
    output.add_choice(
        "--format", options.format,
        {{"table", Format::table}, {"json", Format::json}, {"ndjson", Format::ndjson}, {"csv", Format::csv}},
        "output format (default table); csv is for lists");
    output.add_choice("--color", options.console.color,
                      {{"auto", Color::automatic}, {"always", Color::always}, {"never", Color::never}},
                      "colour the output; auto (default) does so on a terminal, unless NO_COLOR is set");
    output.add_flag("-q,--quiet", options.console.quiet, "show only warnings and errors, no notes");
    output.add_flag("-v,--verbose", options.console.verbose, "show more detail");

    auto const changes = root.under(k_changes_group);
    changes.add_flag("--dry-run", options.dry_run, "show what would change, and change nothing");
    changes.add_flag("-y,--yes", options.yes, "do not ask for confirmation");
}

std::set<std::string> accepted_keys(CLI::App& root)
{
    std::set<std::string> keys;
    if (auto const* const option = option_of(chosen_commands(root).back(), "--accept")) {
        for (auto const& word : given_values(*option)) {
            keys.insert_range(CLI::detail::split(word, ','));
        }
    }
    return keys;
}

void check_dry_run(CLI::App& root, SharedOptions const& options)
{
    if (options.dry_run && !options.has_dry_run) {
        throw Error(ExitCode::usage, fmt::format("{} does not support --dry-run", command_name(root)),
                    "Run it without --dry-run (RMQHA_DRY_RUN).");
    }
}

void check_format(CLI::App& root, Behaviour const& command, SharedOptions const& options)
{
    if (options.format == SharedOptions::Format::csv && options.typed.contains("--format") && !command.is_list) {
        throw Error(ExitCode::usage, fmt::format("--format csv: {} prints no list", command_name(root)),
                    base::advice("Use --format json. CSV is for the list commands, such as `{}`.",
                                 base::command("rmqha queue list")));
    }
}

config::Configuration make_configuration(CLI::App& root, SharedOptions& options)
{
    options.typed = typed_options(root); // variables and files are looked at later
    auto const environment = [](std::string const& name) { return base::environment(name.c_str()); };
    config::Inputs inputs;
    for (auto const& option : config::options()) {
        auto const* const flag = root.get_option(config::flag_name(option.name));
        if (flag->count() > 0) {
            inputs.flags[option.name] = flag->results();
        }
    }
    inputs.context = options.context;
    inputs.environment = environment;
    inputs.places = config::find_places(options.config, environment);
    inputs.commands = vocabulary_of(root);
    return config::Configuration(std::move(inputs));
}

std::unique_ptr<Context> make_context(Environment const& environment, output::Console& console,
                                      SharedOptions const& options, config::Configuration& configuration)
{
    return std::make_unique<CommandContext>(environment, console, options, configuration);
}

} // namespace rmqha::cmd
