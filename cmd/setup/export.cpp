#include "setup/export.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/source.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "config/document.hpp"
#include "output/json.hpp"
#include "output/text.hpp"
#include "setup/graph.hpp"
#include "setup/pruning.hpp"
#include "setup/state.hpp"
#include "setup/tenant.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>

namespace rmqha::cmd {

namespace {

struct ExportOptions {
    std::string file;
    OnlyVhosts vhosts;
    bool password_hashes = false;
    bool no_passwords = false; ///< only states the default
    std::string graph;
    bool force = false;
};

std::string graph_text(Context& context, ExportOptions const& options)
{
    constexpr std::size_t k_mermaid_edges = 500; // its default maxEdges
    if (options.vhosts.names.size() > 1) {
        throw base::Error(base::ExitCode::usage, "--graph: draws one vhost", "Name it with --vhost.");
    }
    session::Management api(context, setup::k_setup_time);
    topology::Model const model(
        topology::get_topology(api, options.vhosts.empty() ? context.settings().vhost : options.vhosts.names.front()));
    auto const shovels = setup::read_drawn_shovels(api.get(flow::k_shovel_parameters_path),
                                                   flow::addresses_of(context.settings().nodes));
    auto const* const problem = management::problem_of(shovels);
    if (problem != nullptr && problem->kind != management::Problem::Kind::not_supported) {
        context.console.warn_incomplete("shovels are not drawn, because their list could not be read: " +
                                        problem->reason);
    }
    auto const graph =
        setup::graph_of(model, problem == nullptr ? *management::value_of(shovels) : std::vector<setup::DrawnShovel>{});
    if (options.graph == "mermaid" && graph.edges.size() > k_mermaid_edges) {
        context.console.warn(fmt::format("the graph has {} arrows, and Mermaid draws at most {}; use --graph dot",
                                         base::format_count(graph.edges.size()), k_mermaid_edges));
    }
    return options.graph == "dot" ? output::dot_text(graph) : output::mermaid_text(graph);
}

setup::Exported exported_definitions(Context& context, ExportOptions const& options)
{
    session::Management api(context, setup::k_setup_time);
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "login");
    auto state = setup::get_visible_setup(api, user, std::nullopt, policy::checkpoint_of(context, api));
    auto const visible = vhosts_of(state.setup);
    auto const vhosts = options.vhosts.as_set();
    setup::require_visible(vhosts, state.setup);
    setup::require_vhosts(vhosts, visible);
    if (!vhosts.empty() || state.tenant) {
        setup::keep_vhosts(state.setup, vhosts.empty() ? visible : vhosts);
    }
    if (state.tenant) {
        context.console.note("leaving out what this user may not read: " + setup::hidden_text(state.setup));
    }
    state = setup::with_exact_bindings(context, api, std::move(state));
    auto const temporary = setup::temporary_objects(state.setup, {});
    std::erase_if(state.setup.objects, [&](setup::Object const& one) { return temporary.contains(one.id); });
    if (auto const queues = std::ranges::count(temporary, setup::Kind::queue, &setup::Identity::kind); queues > 0) {
        context.console.note(fmt::format("leaving out {} with auto-delete or x-expires, such as {}",
                                         base::counted(static_cast<std::uint64_t>(queues), "queue"),
                                         title_of(*temporary.begin())));
    }
    if (!options.password_hashes && setup::remove_password_hashes(state.setup) && !options.no_passwords) {
        context.console.note(base::advice("leaving out the password hashes; for a backup, use `{}`",
                                          base::command("rmqha setup backup")));
    }
    bool const toml = options.file.empty() ? context.wants_table() : config::is_toml(options.file);
    return toml ? setup::to_toml(state.setup) : setup::to_definitions(state.setup, state.version);
}

void write_export(Context& context, std::string const& file, std::string const& text)
{
    std::error_code unknown;
    bool const is_same = !context.wants_table() && std::filesystem::is_regular_file(file, unknown) &&
                         std::filesystem::file_size(file, unknown) == text.size() && base::read_file(file) == text;
    std::string page;
    if (context.dry_run()) {
        page = output::escaped(
                   fmt::format("would {} {}", std::filesystem::exists(file, unknown) ? "replace" : "write", file)) +
               "\n";
    } else {
        base::write_file(file, text);
    }
    if (std::filesystem::is_regular_file(file, unknown) || context.dry_run()) { // else it may be standard output
        answer(context, page, with_changed(context, output::document(), !is_same));
    }
}

/// Throws Error(usage) for a name that promises another format, and for a file that only --force may replace.
void check_file(ExportOptions const& options)
{
    auto const ending = std::filesystem::path(options.file).extension().string();
    auto const file = base::shell_word(options.file);
    if (std::set<std::string>{".svg", ".png", ".pdf"}.contains(ending)) {
        throw base::Error(base::ExitCode::usage, options.file + ": an export is text, not a picture",
                          base::advice("Let Graphviz draw it: {} | dot -T{} > {}",
                                       base::command("rmqha setup export --graph dot"), ending.substr(1), file));
    }
    if (options.graph.empty() && std::set<std::string>{".dot", ".gv", ".mmd", ".mermaid"}.contains(ending)) {
        throw base::Error(base::ExitCode::usage, options.file + ": the name is that of a graph",
                          fmt::format("Add --graph {}. For the definitions, choose a name that ends in .toml or .json.",
                                      ending.starts_with(".m") ? "mermaid" : "dot"));
    }
    base::require_writable(options.file);
    std::error_code unknown; // then writing tells why
    // With "/dev/stdout > FILE" the shell has emptied the file, and with ">>" nothing is replaced.
    if (options.force || options.file.starts_with("/dev/") ||
        !std::filesystem::is_regular_file(options.file, unknown)) {
        return;
    }
    if (auto const text = base::read_file(options.file).value_or("");
        !text.empty() && !(options.graph.empty() ? setup::is_export(text) : output::is_graph_text(text))) {
        throw base::Error(base::ExitCode::usage, options.file + ": exists, and has content that no such export wrote",
                          "Choose another name, or replace it with --force.");
    }
}

base::ExitCode write_out(Context& context, ExportOptions const& options)
{
    if (options.file.ends_with(".yaml") || options.file.ends_with(".yml")) {
        throw base::Error(base::ExitCode::usage, fmt::format("{}: YAML is not supported", options.file),
                          "Choose a name that ends in .toml or .json.");
    }
    if (!options.vhosts.has(context.settings().vhost)) {
        warn_if_typed(context, "--vhost", "--only-vhost names the vhosts");
    }
    if (!options.file.empty()) {
        check_file(options);
    }
    auto const exported = options.graph.empty()
                              ? exported_definitions(context, options)
                              : setup::Exported{.text = graph_text(context, options), .variables = {}};
    if (options.file.empty()) {
        context.console.answer(exported.text);
    } else {
        write_export(context, options.file, exported.text);
    }
    if (!exported.variables.empty()) {
        context.console.note(fmt::format("passwords in parameters were replaced by variables; to apply the file, add "
                                         "--set-file NAME=FILE for: {}",
                                         fmt::join(exported.variables, ", ")));
    }
    return base::ExitCode::ok;
}

} // namespace

void add_setup_export(Command setup)
{
    auto const options = std::make_shared<ExportOptions>();
    auto const exporting =
        setup.add_command("export", "Write the cluster's definitions in the format that apply reads, or draw a vhost");
    exporting.add_text("file", options->file, "FILE",
                       "file to write: TOML (*.toml) or definitions (default: standard output)");
    add_vhost_limit(exporting, options->vhosts, "only this vhost, without users and global parameters");
    auto const hashes =
        exporting.add_flag("--password-hashes", options->password_hashes,
                           "include the users' password hashes; passwords in shovels and upstreams are never exported");
    exporting.add_flag("--no-passwords", options->no_passwords, "leave out the password hashes (default)")
        .excludes(hashes);
    exporting
        .add_choice("--graph", options->graph, {"dot", "mermaid"},
                    "draw the vhost of --vhost instead, for Graphviz or Mermaid, with its dead ends marked")
        .excludes(hashes);
    exporting.add_flag("--force", options->force, "replace FILE even if it is not an earlier export");
    exporting.set_examples(
        {{"rmqha setup export shop.toml", "keep the definitions under version control"},
         {"rmqha setup export team.toml --only-vhost team", "a file that reaches no other vhost"},
         {"rmqha setup export --graph dot --vhost shop | dot -Tsvg > shop.svg", "draw a vhost"},
         {"rmqha setup export --format json --password-hashes", "definitions that RabbitMQ can import"}});
    exporting.option("--format")
        .unused_if(both(with({exporting.option("--graph")}), without({exporting.option("file")})),
                   "--graph chooses the format");
    exporting.set_action({needs::k_api, Effect::writes_files, Scope::vhosts}, write_out, options);
}

} // namespace rmqha::cmd
