#include "cmd/cluster/cluster_file.hpp"

#include "cmd/cli/own_text.hpp"
#include "cmd/cluster/nested_context.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/spelling.hpp"
#include "config/configuration.hpp"
#include "config/edit.hpp"
#include "runner/make.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;

/// The same command, with the nodes of a cluster's file.
class FileContext final : public NestedContext {
public:
    FileContext(Context& outer, config::Configuration configuration)
        : NestedContext(outer), m_configuration(std::move(configuration))
    {
    }

    config::Settings const& settings() override { return m_configuration.settings(); }
    config::Configuration& configuration() override { return m_configuration; }

private:
    config::Configuration m_configuration;
};

config::ContextEntry read_entry(std::string const& path)
{
    auto const text = base::read_file(path);
    if (!text) {
        throw Error(ExitCode::config, fmt::format("cannot read {}: no such file", path),
                    "rmqha-cluster(1) shows what such a file has, under FORM.");
    }
    auto entry = config::parse_context(*text, path, "");
    entry.local = false;
    return entry;
}

/// One line of rabbitmq.conf.
void require_one_line(std::string const& place, std::string const& key, std::string const& value)
{
    constexpr auto* k_letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-.$%/";
    bool const is_text = std::ranges::all_of(value, [](char c) { return static_cast<unsigned char>(c) >= ' '; });
    if (key.find_first_not_of(k_letters) != std::string::npos || !is_text || value.empty()) {
        throw Error(ExitCode::config, fmt::format("{}: \"{}\" cannot be a line of rabbitmq.conf", place, key),
                    "Write key = value, as in rabbitmq.conf; texts and sizes in quotes.");
    }
}

void read_cluster_table(config::Source const& source, membership::Blueprint& blueprint)
{
    std::vector<std::string> const known{"name", "plugins", "partition_handling"};
    for (auto const& [key, values] : source.values) {
        auto const place = config::place(source, key);
        if (key == "plugins") {
            blueprint.plugins = values;
        } else if (values.size() != 1 || std::ranges::count(known, key) == 0) {
            throw Error(
                ExitCode::config, place + (values.size() != 1 ? ": must be one value" : ": unknown key"),
                fmt::format("Allowed in [cluster]: {}.{}", fmt::join(known, ", "), base::did_you_mean(key, known)));
        } else {
            require_one_line(place, key, values.front());
            (key == "name" ? blueprint.name : blueprint.partition_handling) = values.front();
        }
    }
}

membership::Blueprint blueprint_of(config::ContextEntry const& entry)
{
    membership::Blueprint blueprint;
    for (auto const& [table, source] : entry.commands) {
        if (table == "cluster") {
            read_cluster_table(source, blueprint);
        } else if (table == "settings" || table.starts_with("settings.")) {
            auto const prefix = table == "settings" ? "" : table.substr(std::string("settings.").size()) + ".";
            for (auto const& [key, values] : source.values) {
                auto const value = values.size() == 1 ? values.front() : "";
                require_one_line(config::place(source, key), prefix + key, value);
                blueprint.settings[prefix + key] = value;
            }
        } else {
            throw Error(ExitCode::config, fmt::format("{}: unknown table [{}]", entry.path, table),
                        "Allowed: the keys of a context for nodes and their hosts, [cluster] and [settings].");
        }
    }
    if (blueprint.name.empty()) {
        throw Error(ExitCode::config, entry.path + ": the cluster has no name",
                    "Write [cluster] and name = \"prod\", say.");
    }
    return blueprint;
}

/// For the user's configuration file, where a relative path would mean another file.
config::Values with_absolute_paths(config::Values values)
{
    for (auto& [name, texts] : values) {
        auto const* const option = config::find_option(name);
        for (auto& text : texts) {
            if (option != nullptr && option->metavar == "FILE" && text != "-" && !text.starts_with('~')) {
                text = std::filesystem::absolute(text).string();
            }
        }
    }
    return values;
}

/// The changes that make `existing` name the nodes of `file`; none if it does. Throws Error if it may be another
/// cluster's, or cannot be changed here.
config::Values node_changes(config::ContextEntry const& existing, config::ContextEntry const& file,
                            std::filesystem::path const& own_file)
{
    auto const old_nodes = config::resolve({existing.source}).nodes;
    auto const new_nodes = config::resolve({file.source}).nodes;
    auto const before = config::labels(old_nodes);
    auto const after = config::labels(new_nodes);
    auto const keeps_zone = [](auto const& was, auto const& is) { return is.zone.empty() || is.zone == was.zone; };
    if (before == after && std::ranges::equal(old_nodes, new_nodes, keeps_zone)) {
        return {};
    }
    if (std::ranges::find_first_of(before, after) == before.end()) {
        throw Error(ExitCode::config, "it names none of these nodes");
    }
    if (existing.path != own_file.string()) {
        throw Error(ExitCode::config, "it is defined in " + existing.path);
    }
    if (existing.source.values.contains("uri") || file.source.values.contains("uri")) {
        throw Error(ExitCode::config, "a URI names the nodes");
    }
    return {{"node", file.source.values.at("node")}};
}

} // namespace

ClusterFile::ClusterFile(Context& context, std::string const& path) : m_outer(context)
{
    auto entry = read_entry(path);
    m_blueprint = blueprint_of(entry);
    if (entry.source.values.contains("node") || entry.source.values.contains("uri")) {
        entry.name = m_blueprint.name;
        m_own = std::make_unique<FileContext>(context, context.configuration().in_context(std::move(entry)));
    }
    m_blueprint.nodes = runner::node_names(this->context().settings());
}

void ClusterFile::save_context()
{
    if (!m_own) {
        return;
    }
    auto const& file = *m_own->configuration().context();
    auto& configuration = m_outer.configuration();
    try {
        auto const& known = configuration.contexts();
        auto const existing = std::ranges::find(known, file.name, &config::ContextEntry::name);
        bool const is_new = existing == known.end();
        auto const changes =
            is_new ? with_absolute_paths(file.source.values) : node_changes(*existing, file, configuration.own_file());
        if (changes.empty()) {
            return;
        }
        OwnText const own(m_outer);
        base::rewrite_file(own.path, config::with_context(own.text, own.path.string(), file.name, changes));
        m_outer.console.note(is_new ? base::advice("context \"{}\" added; select it with: {}", file.name,
                                                   base::command("rmqha context use {}", file.name))
                                    : fmt::format("context \"{}\" now has the nodes of {}", file.name, file.path));
    } catch (Error const& error) {
        m_outer.console.warn_incomplete(fmt::format("context \"{}\" was not written: {}", file.name, error.what()));
    }
}

void require_hosts(Context& context)
{
    auto const kind = context.configuration().text("runner.kind");
    if (kind == "docker" || kind == "kubectl") {
        throw Error(ExitCode::usage, fmt::format("nodes reached with {} get their settings from elsewhere", kind),
                    base::advice("Configure them in the image or manifest. {}, forget and rolling-restart work there.",
                                 base::command("rmqha cluster join")));
    }
}

} // namespace rmqha::cmd
