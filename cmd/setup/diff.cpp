#include "cmd/cli/options.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/page.hpp"
#include "cmd/setup/source.hpp"
#include "session/other_cluster.hpp"
#include "setup/password.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <filesystem>
#include <set>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

struct DiffOptions {
    std::string before;
    std::string after;
    SetupSource source;
};

/// Names of contexts may have dots.
bool is_file(std::string const& name)
{
    std::error_code unknown; // then reading tells why
    return name.find('/') != std::string::npos || name.ends_with(".toml") || name.ends_with(".json") ||
           std::filesystem::exists(name, unknown);
}

/// Patterns of vhosts are for those of the file, and these.
setup::Desired read_side(Context& context, DiffOptions const& options, std::string const& name,
                         std::set<std::string> const& vhosts)
{
    if (is_file(name)) {
        auto source = options.source;
        source.files = {name};
        return setup::expanded(read_setup(context, source), vhosts);
    }
    session::OtherCluster cluster(context, name);
    session::Management api(context, cluster.settings(), cluster.credentials(), context.deadline(setup::k_setup_time));
    return setup::get_setup(api).setup;
}

/// The second as a plan for a cluster that is as the first.
ExitCode diff(Context& context, DiffOptions const& options)
{
    setup::ClusterState state{
        .setup = read_side(context, options, options.before, {}), .version = {}, .definitions = {}};
    auto const after = read_side(context, options, options.after, setup::vhosts_of(state.setup));
    setup::settle_passwords(state.setup.objects, after.objects);
    auto compared = setup::compare_setups(after, state, {.prune_cluster = true, .replace = true});
    for (auto& change : compared.plan.changes) { // nobody is going to delete anything
        change.action = change.action == setup::Action::replace ? setup::Action::change : change.action;
    }
    if (context.wants_table()) {
        context.console.answer(setup_page(compared, context.console.layout()));
    } else {
        nlohmann::ordered_json json{{"schema_version", 1}};
        json.update(setup_json(compared));
        answer_json(context, json);
    }
    return !compared.plan.obstacles.empty() ? ExitCode::partial : compared.empty() ? ExitCode::ok : ExitCode::no;
}

} // namespace

void add_setup_diff(Command setup)
{
    auto const options = std::make_shared<DiffOptions>();
    auto const diffing = setup.add_command("diff", "Compare two set-ups: files, or clusters by their contexts");
    diffing.add_text("before", options->before, "A", "file or context").required();
    diffing.add_text("after", options->after, "B", "file or context; the output shows what changed since BEFORE")
        .required();
    add_variable_options(diffing, options->source);
    diffing.set_examples({{"rmqha setup diff staging production", "exits 1 if the two clusters differ"},
                          {"rmqha setup diff yesterday.toml production", "what has changed since"}});
    diffing.set_action(Effect::reads, diff, options);
}

} // namespace rmqha::cmd
