#include "setup/export.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/setup/commands.hpp"
#include "setup/state.hpp"

#include "base/file.hpp"
#include "policy/desired_text.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

namespace {

struct ExportOptions {
    std::string file;
};

base::ExitCode write_out(Context& context, ExportOptions const& options)
{
    if (!options.file.empty()) {
        base::require_writable(options.file);
    }
    session::Management api(context, setup::k_setup_time);
    auto const state = setup::get_setup(api);
    bool const toml = options.file.empty() ? context.wants_table() : policy::is_toml(options.file);
    auto const exported = toml ? setup::to_toml(state.setup) : setup::to_definitions(state.setup);
    if (options.file.empty()) {
        context.console.answer(exported.text);
    } else {
        base::write_file(options.file, exported.text);
    }
    if (!exported.variables.empty()) {
        context.console.note(fmt::format("passwords in URIs are variables in this file; when applying it, add "
                                         "--set-file NAME=FILE for: {}",
                                         fmt::join(exported.variables, ", ")));
    }
    return base::ExitCode::ok;
}

} // namespace

void add_setup_export(Command setup)
{
    auto const options = std::make_shared<ExportOptions>();
    auto const exporting = setup.add_command("export", "Write the cluster's set-up in the format of apply");
    exporting.add_text("file", options->file, "FILE",
                       "new file, readable by its owner only: TOML (*.toml) or definitions (default: standard output)");
    exporting.set_examples({{"rmqha setup export shop.toml", "keep the set-up under version control"},
                            {"rmqha setup export --format json", "definitions that RabbitMQ can import"}});
    exporting.set_action(Effect::reads, write_out, options);
}

} // namespace rmqha::cmd
