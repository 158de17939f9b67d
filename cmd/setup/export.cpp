#include "setup/export.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/source.hpp"

#include "base/file.hpp"
#include "base/units.hpp"
#include "config/document.hpp"
#include "setup/pruning.hpp"
#include "setup/state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace rmqha::cmd {

namespace {

struct ExportOptions {
    std::string file;
    std::vector<std::string> vhosts;
};

base::ExitCode write_out(Context& context, ExportOptions const& options)
{
    if (options.file.ends_with(".yaml") || options.file.ends_with(".yml")) {
        throw base::Error(base::ExitCode::usage, fmt::format("{}: YAML is not supported", options.file),
                          "Choose a name that ends in .toml or .json.");
    }
    if (!options.file.empty()) {
        base::require_writable(options.file);
    }
    session::Management api(context, setup::k_setup_time);
    auto state = setup::get_exact_setup(context, api);
    if (std::set const vhosts(options.vhosts.begin(), options.vhosts.end()); !vhosts.empty()) {
        setup::require_vhosts(vhosts, vhosts_of(state.setup));
        setup::keep_vhosts(state.setup, vhosts);
    }
    auto const temporary = setup::temporary_objects(state.setup, {});
    std::erase_if(state.setup.objects, [&](setup::Object const& one) { return temporary.contains(one.id); });
    if (auto const queues = std::ranges::count(temporary, setup::Kind::queue, &setup::Identity::kind); queues > 0) {
        context.console.note(fmt::format("leaving out {} with auto-delete or x-expires, such as {}",
                                         base::counted(static_cast<std::uint64_t>(queues), "queue"),
                                         title_of(*temporary.begin())));
    }
    bool const toml = options.file.empty() ? context.wants_table() : config::is_toml(options.file);
    auto const exported = toml ? setup::to_toml(state.setup) : setup::to_definitions(state.setup, state.version);
    if (options.file.empty()) {
        context.console.answer(exported.text);
    } else if (context.dry_run()) {
        std::error_code unknown;
        context.console.answer_line(fmt::format(
            "would {} {}", std::filesystem::exists(options.file, unknown) ? "replace" : "write", options.file));
    } else {
        base::write_file(options.file, exported.text);
    }
    if (!exported.variables.empty()) {
        context.console.note(fmt::format("passwords in parameters are variables in this file; when applying it, add "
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
        setup.add_command("export", "Write the cluster's definitions in the format that apply reads");
    exporting.add_text("file", options->file, "FILE",
                       "file to write or replace: TOML (*.toml) or definitions (default: standard output)");
    add_only_vhost(exporting, options->vhosts, "exported");
    exporting.set_examples({{"rmqha setup export shop.toml", "keep the definitions under version control"},
                            {"rmqha setup export team.toml --only-vhost team", "a file that reaches no other vhost"},
                            {"rmqha setup export --format json", "definitions that RabbitMQ can import"}});
    exporting.set_action(Effect::plans, write_out, options);
}

} // namespace rmqha::cmd
