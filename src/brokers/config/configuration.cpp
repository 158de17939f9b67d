#include "config/configuration.hpp"

#include "base/advice.hpp"
#include "base/error.hpp"
#include "base/file.hpp"
#include "base/not_found.hpp"
#include "base/shell.hpp"
#include "base/spelling.hpp"
#include "config/merged.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace rmqha::config {

namespace fs = std::filesystem;
using base::Error;
using base::ExitCode;

namespace {

bool names_nodes(Values const& values)
{
    return values.contains("node") || values.contains("uri");
}

Source environment_source(Environment const& environment)
{
    Source source{.kind = SourceKind::environment, .values = {}, .origin = {}, .lines = {}};
    for (auto const* table : {&options(), &threshold_options()}) {
        for (auto const& option : *table) {
            if (auto value = environment(variable_name(option.name))) {
                source.values[option.name] = {std::move(*value)};
            }
        }
    }
    return source;
}

/// What a local cluster's file says; nothing when it vanished meanwhile. One bad file must not stop commands that do
/// not use it, `cluster down` of that very cluster among them, so its problem is kept.
std::optional<ContextEntry> local_context(fs::path const& path, std::string const& name)
{
    try {
        auto const text = base::read_file(path);
        return text ? std::optional(parse_context(*text, path.string(), name)) : std::nullopt;
    } catch (Error const& error) {
        return ContextEntry{.name = name,
                            .path = path.string(),
                            .local = true,
                            .source = {.kind = SourceKind::file, .values = {}, .origin = path.string(), .lines = {}},
                            .commands = {},
                            .problem = error};
    }
}

/// Newest first, so that the first is the one last made.
std::vector<ContextEntry> local_clusters(fs::path const& folder)
{
    struct Made {
        fs::file_time_type time;
        ContextEntry entry;
    };
    std::vector<Made> made;
    std::error_code error;
    for (fs::directory_iterator at(folder, error); !error && at != fs::directory_iterator(); at.increment(error)) {
        auto const path = at->path() / "context.toml";
        std::error_code gone;
        auto const time = fs::last_write_time(path, gone);
        auto entry = gone ? std::nullopt : local_context(path, at->path().filename().string());
        if (entry) {
            made.push_back({time, std::move(*entry)});
        }
    }
    std::ranges::sort(made, [](Made const& a, Made const& b) {
        return a.time != b.time ? a.time > b.time : a.entry.name < b.entry.name;
    });
    std::vector<ContextEntry> entries;
    entries.reserve(made.size());
    for (auto& one : made) {
        entries.push_back(std::move(one.entry));
    }
    return entries;
}

std::optional<Found> found_in(CommandSources const& commands, std::string const& command, std::string const& option)
{
    auto const source = commands.find(command);
    if (source == commands.end() || !source->second.values.contains(option)) {
        return std::nullopt;
    }
    return Found{source->second.values.at(option), place(source->second, option), SourceKind::file};
}

std::optional<base::milliseconds> deadline_in(std::vector<Source> sources)
{
    for (auto& source : sources) {
        std::erase_if(source.values, [](auto const& value) { return value.first != "deadline"; });
    }
    return resolve(sources).deadline;
}

Environment without(std::vector<std::string> const& hidden, Environment const& given)
{
    return [hidden, given](std::string const& variable) {
        return std::ranges::count(hidden, variable) > 0 ? std::nullopt : given(variable);
    };
}

/// The context that would be in force if no nodes were given, if it names a user. Empty: there is none.
std::string context_with_login(Inputs inputs)
{
    inputs.flags.erase("node");
    inputs.flags.erase("uri");
    inputs.environment = without({"RMQHA_NODE", "RMQHA_URI"}, inputs.environment);
    try {
        Configuration without_nodes(std::move(inputs));
        auto const* const entry = without_nodes.context();
        return entry != nullptr && !entry->local && resolve({entry->source}).login_given ? entry->name : "";
    } catch (Error const&) { // a file that is not needed must not stop the command
        return {};
    }
}

} // namespace

Places find_places(std::string const& file, Environment const& environment)
{
    Places places{.files = {}, .clusters = base::state_home() / "clusters"};
    auto const named = file.empty() ? environment("RMQHA_CONFIG") : std::optional(file);
    if (named) {
        places.files = {*named};
        places.required = true;
    } else {
        places.files = {base::config_home() / "config.toml", "/etc/rmqha/config.toml"};
    }
    return places;
}

Configuration::Configuration(Inputs inputs) : m_inputs(std::move(inputs)) {}

/// What one of the files says. The system's may be closed to this user, who can do without it.
std::optional<std::string> Configuration::text_of(fs::path const& path)
{
    try {
        return base::read_file(path);
    } catch (Error const& error) {
        std::error_code closed; // a daemon that has dropped root may still have root's HOME
        if (path == own_file() && (m_inputs.places.required || fs::exists(path, closed))) {
            throw;
        }
        m_unread.emplace(
            error.code(), error.what(),
            base::advice("Give --node, or create your own context with `{}`.", base::command("rmqha context set")));
        return std::nullopt;
    }
}

std::vector<File> const& Configuration::files()
{
    if (!m_files) {
        std::vector<File> files;
        for (auto const& path : m_inputs.places.files) {
            auto const text = text_of(path);
            if (text) {
                files.push_back(parse_file(*text, path.string(), m_inputs.commands));
            } else if (m_inputs.places.required) {
                throw Error(ExitCode::config, fmt::format("cannot read {}: no such file", path.string()),
                            "Check --config and RMQHA_CONFIG; an empty file is enough to start with.");
            }
        }
        m_files = std::move(files);
    }
    return *m_files;
}

std::vector<ContextEntry> const& Configuration::contexts()
{
    if (!m_contexts) {
        std::vector<ContextEntry> entries;
        auto const add = [&](ContextEntry const& entry) {
            if (std::ranges::find(entries, entry.name, &ContextEntry::name) == entries.end()) {
                entries.push_back(entry);
            }
        };
        for (auto const& file : files()) {
            std::ranges::for_each(file.contexts, add);
        }
        std::ranges::for_each(local_clusters(m_inputs.places.clusters), add);
        m_contexts = std::move(entries);
    }
    return *m_contexts;
}

Configuration Configuration::in_context(std::string const& name) const
{
    auto inputs = m_inputs;
    inputs.context = name;
    inputs.flags.erase("node");
    inputs.flags.erase("uri");
    return Configuration(std::move(inputs));
}

Configuration Configuration::in_context(ContextEntry entry) const
{
    auto configuration = in_context(entry.name);
    configuration.m_contexts = {std::move(entry)};
    return configuration;
}

Configuration Configuration::other_context(std::string const& name, std::string const& login_of)
{
    auto other = in_context(name);
    auto const named = std::ranges::find(contexts(), name, &ContextEntry::name);
    if (named == contexts().end() || name == choice().name) {
        return other;
    }
    Merged const own({named->source});
    std::string way;
    auto const* const user = own.find("user");
    if (own.find("via") != nullptr) {
        other.m_inputs.flags.erase("via");
        other.m_inputs.environment = without({"RMQHA_VIA"}, other.m_inputs.environment);
    }
    if (own.password(way) == nullptr && own.find("cert") == nullptr &&
        (user == nullptr || login_of.empty() || user->text() == login_of)) {
        return other;
    }
    std::vector<std::string> hidden{"RMQHA_PASSWORD"};
    for (std::string const option : {"user", "password_file", "password_command", "token_file", "token_command",
                                     "token_endpoint", "token_scope", "token_audience", "token_cacert", "cert", "key"}) {
        if (own.find("cert") != nullptr || (option != "cert" && option != "key")) {
            other.m_inputs.flags.erase(option);
            hidden.push_back(variable_name(option));
        }
    }
    other.m_inputs.environment = without(hidden, other.m_inputs.environment);
    return other;
}

Configuration::Choice const& Configuration::choice()
{
    if (m_choice) {
        return *m_choice;
    }
    bool const node_flags = names_nodes(m_inputs.flags);
    bool const node_variables = names_nodes(environment_source(m_inputs.environment).values);
    Choice choice;
    if (!m_inputs.context.empty()) {
        choice = {m_inputs.context, "--context", SourceKind::flag};
    } else if (node_flags) {
        choice = {};
    } else if (auto const variable = m_inputs.environment("RMQHA_CONTEXT")) {
        choice = {*variable, "RMQHA_CONTEXT", SourceKind::environment};
    } else if (!node_variables) {
        auto const& all = files();
        auto const file = std::ranges::find_if(all, [](File const& one) { return !one.current.empty(); });
        auto const local = std::ranges::find_if(contexts(), &ContextEntry::local);
        if (file != all.end()) {
            choice = {file->current, fmt::format("{}:{}: current", file->path, file->current_line), SourceKind::file};
        } else if (local != contexts().end() && !m_unread) { // which may name another
            choice = {local->name, local->path, SourceKind::file};
        }
    }
    m_choice = std::move(choice);
    return *m_choice;
}

ContextEntry const* Configuration::context()
{
    auto const found = std::ranges::find(contexts(), choice().name, &ContextEntry::name);
    return choice().name.empty() || found == contexts().end() ? nullptr : &*found;
}

ContextEntry const& Configuration::context(std::string const& name)
{
    auto const found = std::ranges::find(contexts(), name, &ContextEntry::name);
    if (found == contexts().end()) {
        throw base::NotFound(ExitCode::config, fmt::format("no such context: \"{}\"", name), hint_for(name));
    }
    return *found;
}

base::Advice Configuration::hint_for(std::string const& unknown)
{
    std::vector<std::string> names;
    std::ranges::transform(contexts(), std::back_inserter(names), &ContextEntry::name);
    return names.empty()
               ? base::advice("There are no contexts yet; create one with `{}`.", base::command("rmqha context set"))
               : base::advice("See `{}`.{}", base::command("rmqha context list"), base::did_you_mean(unknown, names));
}

std::vector<Source> Configuration::sources()
{
    std::vector<Source> sources;
    sources.push_back({.kind = SourceKind::flag, .values = m_inputs.flags, .origin = {}, .lines = {}});
    sources.push_back(environment_source(m_inputs.environment));
    auto const& chosen = choice();
    if (chosen.kind == SourceKind::flag && !chosen.name.empty()) {
        sources.back().values.erase("node");
        sources.back().values.erase("uri");
    }
    if (!chosen.name.empty()) {
        auto const* const entry = context();
        if (entry == nullptr && m_unread) {
            throw Error(*m_unread); // it may be there
        }
        if (entry == nullptr) {
            throw Error(chosen.kind == SourceKind::file ? ExitCode::config : ExitCode::usage,
                        fmt::format("{}: no such context: \"{}\"", chosen.place, chosen.name), hint_for(chosen.name));
        }
        if (entry->problem) {
            throw Error(*entry->problem);
        }
        sources.push_back(entry->source);
        if (std::ranges::none_of(sources, [](Source const& one) { return names_nodes(one.values); })) {
            throw Error(ExitCode::config, fmt::format("context \"{}\" has no node", chosen.name),
                        base::advice("Add one with `{}`, or give --node.",
                                     base::command("rmqha context set {} node=HOST", chosen.name)));
        }
    } else if (m_unread && std::ranges::none_of(sources, [](Source const& one) { return names_nodes(one.values); })) {
        throw Error(*m_unread); // it may name the cluster: better none than another
    } else if (auto const url = m_inputs.environment("AMQP_URL")) {
        sources.push_back(
            {.kind = SourceKind::environment, .values = {{"uri", {*url}}}, .origin = "AMQP_URL", .lines = {}});
    }
    return sources;
}

Settings const& Configuration::settings()
{
    if (!m_settings) {
        auto settings = resolve(sources());
        settings.context = choice().name;
        if (settings.context.empty() && settings.nodes_given && !settings.login_given) {
            if (auto const name = context_with_login(m_inputs); !name.empty()) {
                settings.notes.push_back(
                    fmt::format("nodes were given, so the login of context \"{0}\" is not used; to use it, add "
                                "--context {0}",
                                name));
            }
        }
        m_settings = std::move(settings);
    }
    return *m_settings;
}

std::string Configuration::text(std::string const& option)
{
    Merged const merged(sources());
    auto const* const value = merged.find(option);
    return value == nullptr ? "" : value->text();
}

std::vector<std::string> Configuration::cluster_flags()
{
    std::vector<std::string> words;
    if (m_inputs.places.required) {
        words.insert(words.end(), {"--config", own_file().string()});
    }
    if (!settings().context.empty()) {
        words.insert(words.end(), {"--context", settings().context});
    }
    auto const all = sources();
    bool const nodes_given = std::ranges::any_of(
        all, [](Source const& one) { return one.kind != SourceKind::file && names_nodes(one.values); });
    if (settings().context.empty() || nodes_given) {
        for (auto const& node : settings().nodes) {
            words.insert(words.end(), {"--node", to_text(node)});
        }
    }
    auto const given = given_flags(all);
    words.insert(words.end(), given.begin(), given.end());
    return words;
}

std::string Configuration::typed_nodes() noexcept
{
    return context_for_placeholder().empty() ? base::shell_line(typed_node_flags()) : base::k_context_placeholder;
}

std::string Configuration::context_for_placeholder() noexcept
{
    constexpr std::size_t k_longest_flags = 100;
    auto const flags = typed_node_flags();
    if (std::ranges::count(flags, "--node") < 2 || base::shell_line(flags).size() <= k_longest_flags ||
        !m_inputs.context.empty() || m_inputs.places.required) {
        return {};
    }
    std::vector<std::string> words{"rmqha", "context", "set", "NAME"};
    for (auto flag = flags.begin(); flag != flags.end(); ++flag) {
        auto const option = std::ranges::find(options(), *flag, [](Option const& one) { return flag_name(one.name); });
        if (option != options().end()) {
            words.push_back(option->name + "=" + (option->metavar.empty() ? "true" : *++flag));
        }
    }
    return base::shell_line(words);
}

std::vector<std::string> Configuration::typed_node_flags() noexcept
{
    try {
        auto words = nodes_given() ? cluster_flags() : std::vector<std::string>{};
        for (auto const* const option : {"--context", "--vhost"}) {
            if (auto const found = std::ranges::find(words, option); words.end() - found >= 2) {
                words.erase(found, found + 2);
            }
        }
        auto const typed = m_inputs.flags.find("node");
        std::size_t node = 0;
        for (std::size_t i = 0; i + 1 < words.size(); ++i) {
            if (words[i] == "--password-command" || words[i] == "--token-command") { // it may hold the secret
                words[i + 1] = "COMMAND";
            } else if (words[i] == "--node" && typed != m_inputs.flags.end() &&
                       typed->second.size() == settings().nodes.size()) { // without the ports that were left out
                words[i + 1] = typed->second.at(node++);
            }
        }
        return words;
    } catch (Error const&) { // the error that a hint is wanted for may be this one
        return {};
    }
}

std::optional<base::milliseconds> Configuration::deadline()
{
    auto const given = given_deadline();
    auto const* const entry = given ? nullptr : context();
    return entry != nullptr ? deadline_in({entry->source}) : given;
}

std::optional<base::milliseconds> Configuration::given_deadline() const
{
    return deadline_in({{.kind = SourceKind::flag, .values = m_inputs.flags, .origin = {}, .lines = {}},
                        environment_source(m_inputs.environment)});
}

bool Configuration::nodes_given() const
{
    return names_nodes(m_inputs.flags);
}

std::optional<Found> Configuration::command_option(std::string const& command, std::string const& option)
{
    auto const variable = variable_name(command.empty() ? option : command + "." + option);
    if (auto value = m_inputs.environment(variable)) {
        return Found{{std::move(*value)}, variable, SourceKind::environment};
    }
    if (auto const* const entry = context()) {
        if (auto found = found_in(entry->commands, command, option)) {
            return found;
        }
    }
    for (auto const& file : files()) {
        if (auto found = found_in(file.commands, command, option)) {
            return found;
        }
    }
    return std::nullopt;
}

} // namespace rmqha::config
