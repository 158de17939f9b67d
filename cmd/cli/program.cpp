#include "cmd/cli/program.hpp"

#include "cmd/cli/broker_wait.hpp"
#include "cmd/cli/change.hpp"
#include "cmd/cli/command.hpp"
#include "cmd/cli/doubtful_input.hpp"
#include "cmd/cli/help.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/scope.hpp"
#include "cmd/cli/shared.hpp"
#include "cmd/cli/stray_word.hpp"
#include "cmd/cli/tree.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/cli/unused_options.hpp"

#include "base/error.hpp"
#include "base/not_found.hpp"
#include "base/stop.hpp"
#include "base/version.hpp"
#include "http/transport.hpp"
#include "session/release_watch.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <future>
#include <new>
#include <optional>
#include <span>

namespace rmqha::cmd {
namespace {

using base::ExitCode;

constexpr auto* k_version_flag = "--version";

std::string version_text()
{
    return fmt::format("rmqha {}", base::version());
}

ExitStatus print(std::string const& text, ExitStatus status)
{
    output::Console plain;
    plain.answer(text);
    plain.flush();
    return status;
}

void build(CLI::App& root, SharedOptions& options, Behaviours& behaviours)
{
    use_help_layout(root);
    root.set_help_flag("-h,--help", "show help; after a command, help for that command");
    root.add_flag_callback(
            "--help-all", [] { throw CLI::CallForAllHelp(); },
            "also show the options for TLS, tunnels, tokens, timeouts and the nodes' hosts")
        ->trigger_on_parse()
        ->configurable(false);
    root.set_version_flag(k_version_flag, version_text(), "show the version");
    root.get_option(k_version_flag)->configurable(false);
    root.fallthrough();
    Command const program(root, behaviours);
    add_shared_options(program, options);
    auto const messages = program.under("Commands for messages, queues and clients");
    add_publish(messages);
    add_consume(messages);
    add_queue(messages);
    add_client(messages);
    auto const definitions = program.under("Commands for users, vhosts, exchanges and policies");
    add_setup(definitions);
    add_policy(definitions);
    auto const health = program.under("Commands for health and failures");
    add_monitor(health);
    add_failover(health);
    auto const clusters = program.under("Commands for clusters and sites");
    add_cluster(clusters);
    add_site(clusters);
    add_bench(clusters);
    auto const access = program.under("Commands for your connection and shell");
    add_connect(access);
    add_context(access);
    add_completion(access);
    // Last, as subcommands inherit it.
    root.footer("Durations: 250ms, 3s, 5m. Sizes: 64KiB, 10MB. Options can also be set by\nenvironment variables "
                "(RMQHA_VHOST, RMQHA_PUBLISH_WINDOW) and in the\nconfiguration file. Flags override the environment, "
                "which overrides the file.\nSee rmqha(1).\n");
    normalise(root);
}

/// Health checks run often and take little more than the start: libcurl loads while the options are set up. If that
/// fails, the first request says so.
std::future<void> load_ahead(std::span<char*> words)
{
    if (std::ranges::count(words, std::string_view("monitor")) == 0) {
        return {};
    }
    return std::async(std::launch::async, http::load_curl);
}

/// 128 + signal, as shells have it.
ExitCode code_of(base::Interrupted const& interrupted)
{
    switch (interrupted.signal) {
    case SIGHUP:
        return ExitCode::hung_up;
    case SIGTERM:
        return ExitCode::terminated;
    default:
        return ExitCode::interrupted;
    }
}

/// The exception in flight in words.
base::Error failure()
{
    try {
        throw;
    } catch (base::Error const& error) {
        return error;
    } catch (base::Interrupted const& interrupted) {
        return {code_of(interrupted), "interrupted"};
    } catch (std::bad_alloc const&) {
        return {ExitCode::unavailable, "out of memory",
                "Raise the memory limit of this process, or work on less at a time; see LIMITS in rmqha(1)."};
    } catch (std::exception const& error) {
        return {ExitCode::internal, fmt::format("unexpected error: {}", error.what()),
                "This is a bug in rmqha. Please report it with the command you ran."};
    }
}

/// Who named no node and has none here did not mean this host.
base::Error with_way_to_nodes(base::Error const& error, Context& context)
{
    bool const unreached = error.code() == ExitCode::unavailable && error.unreached().starts_with("localhost:");
    if (!unreached || context.settings().nodes_given) {
        return error;
    }
    return {error.code(), error.what(),
            "No node was given, so rmqha tried this host. Name a node of your cluster with --node, or save it: " +
                base::command("rmqha context set NAME node=HOST")};
}

/// Reports the error, on stderr unless the command has a way of its own. Returns the exit status.
ExitStatus explain(output::Console& console, base::Error const& error, Failed const& own_way)
{
    if (own_way) {
        return own_way(console, error);
    }
    if (error.code() == ExitCode::hung_up || error.code() == ExitCode::interrupted ||
        error.code() == ExitCode::terminated) {
        console.clear_progress(); // who stopped it knows
    } else {
        console.error(error.what(), error.hint());
    }
    return error.code();
}

/// What the command given does; empty when none was given.
Behaviour chosen(CLI::App& root, Behaviours const& behaviours)
{
    auto const chain = chosen_commands(root);
    auto const found = chain.empty() ? behaviours.end() : behaviours.find(chain.back());
    return found == behaviours.end() ? Behaviour{} : found->second;
}

ExitStatus run_action(Context& context, Behaviour const& command)
{
    try {
        auto const act = [&] { return command.action(context); };
        bool const has_no_plan =
            command.traits.effect == Effect::writes_files || command.traits.effect == Effect::changes_at_once;
        return has_no_plan ? run_change(context, {.preview = act, .apply = act}) : act();
    } catch (base::NotFound const& missing) {
        if (command.if_exists == nullptr || !*command.if_exists) {
            throw;
        }
        context.console.note(fmt::format("{}; nothing to do", missing.what()));
        answer_changed(context, false);
        return ExitCode::ok;
    }
}

ExitStatus act(output::Console& console, Context& context, Behaviour const& command)
{
    ExitStatus status = ExitCode::ok;
    console.set_reach(typed_reach(context));
    if (auto const saving = context.configuration().context_for_placeholder(); !saving.empty()) {
        console.set_footnote(base::k_context_placeholder,
                             "NAME stands for a context with your connection options. To save one:\n  " + saving);
    }
    try {
        for (auto const& check : command.checks) {
            check(context);
        }
        status = run_action(context, command);
        if (status.code == 0 && console.is_incomplete()) {
            status = ExitCode::partial;
        }
    } catch (...) {
        // What was answered so far stays an answer.
        status = explain(console, with_way_to_nodes(failure(), context), command.failed);
    }
    try {
        console.flush();
        console.print_footnote();
    } catch (...) {
        return explain(console, failure(), command.failed);
    }
    return status;
}

} // namespace

ExitStatus run_program(int argc, char** argv, Environment const& environment)
{
    CLI::App root("Run highly available RabbitMQ clusters.", "rmqha");
    SharedOptions options;
    Behaviours behaviours;
    std::optional<output::Console> console;
    try {
        if (argc == 2 && std::string_view(argv[1]) == k_version_flag) { // at once, without the options of all commands
            return print(version_text() + "\n", ExitCode::ok);
        }
        auto const loading = load_ahead({argv, static_cast<std::size_t>(argc)});
        std::optional<std::string> text;
        build(root, options, behaviours);
        bool const alone = argc <= 1;
        try {
            if (alone) {
                text = root.help();
            } else {
                parse(root, argc, argv);
            }
        } catch (CLI::CallForHelp const& help) {
            if (names_unknown_command(root)) {
                throw usage_error(root, help);
            }
            text = root.help();
        } catch (CLI::CallForAllHelp const&) {
            text = root.get_formatter()->make_help(&root, "rmqha", CLI::AppFormatMode::All);
        } catch (CLI::CallForVersion const& version) {
            text = std::string(version.what()) + "\n";
        } catch (CLI::ParseError const& error) {
            throw usage_error(root, error);
        }
        if (text) {
            return print(*text, alone ? ExitCode::usage : ExitCode::ok);
        }
        auto configuration = make_configuration(root, options);
        refuse_doubtful_options(root);
        auto command = chosen(root, behaviours);
        std::vector<std::string> ignored;
        if (!root.got_subcommand(k_completion_helper)) { // completion should not depend on a file without mistakes
            ignored = fill_in(root, configuration,
                              changes_cluster(command.traits.effect) ? command.consents : decltype(command.consents){});
        }
        options.accepted = accepted_keys(root);
        console.emplace(options.console, environment.streams, &environment.stop);
        for (auto const& place : ignored) {
            console->warn(place + " is ignored: a file cannot agree to a loss; give the option on the command line");
        }
        using Step = session::ReleaseWatch::Step;
        session::ReleaseWatch watch(environment.network, *console,
                                    has(command.traits.needs, Need::hosts) ? Step::patch : Step::series);
        bool const changes = command.traits.effect != Effect::reads;
        Environment const watched{environment.stop, environment.clock, changes ? watch : environment.network,
                                  environment.streams, environment.confirm};
        auto const context = make_context(watched, *console, options, configuration);
        if (!root.got_subcommand(k_completion_helper)) {
            refuse_doubtful_variables(root, command.traits, *context, environ);
        }
        options.has_dry_run = command.traits.effect != Effect::changes_at_once;
        check_dry_run(root, options);
        check_format(root, command, options);
        check_unused_options(root, behaviours, *context);
        if (changes) {
            command.checks.emplace(command.checks.begin(),
                                   [&](Context& given) { enforce_scope(root, command, given); });
            refuse_stray_words({*chosen_commands(root).back(), behaviours});
        }
        command.checks.emplace_back([&](Context& given) {
            await_broker(given, {.needs = command.traits.needs,
                                 .time = options.wait_for_broker,
                                 .reports_outage = static_cast<bool>(command.failed)});
        });
        return act(*console, *context, command);
    } catch (...) {
        output::Console plain(options.console, environment.streams);
        return explain(plain, failure(), chosen(root, behaviours).failed);
    }
}

} // namespace rmqha::cmd
