#include "setup/diff.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/page/setup.hpp"
#include "cmd/page/setup_answer.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/source.hpp"

#include "policy/requests.hpp"
#include "session/other_cluster.hpp"
#include "setup/tenant.hpp"

#include <algorithm>
#include <filesystem>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

struct DiffOptions {
    std::string before;
    std::string after;
    SetupSource source;
    OnlyVhosts vhosts;
};

/// Names of contexts may have dots.
bool is_file(std::string const& name)
{
    std::error_code unknown; // then reading tells why
    return name == "-" || name.contains('/') || name.ends_with(".toml") || name.ends_with(".json") ||
           std::filesystem::exists(name, unknown);
}

setup::DiffSide read_side(Context& context, DiffOptions const& options, std::string const& name,
                          std::vector<std::string>& notes, std::set<std::string>& unused)
{
    if (is_file(name)) {
        auto source = options.source;
        source.files = {name};
        auto file = read_setup(context, source, unused);
        if (!file.commands.empty() && options.vhosts.empty()) {
            notes.insert(notes.end(), file.commands.begin(), file.commands.end());
            context.console.warn_incomplete(k_passwords_not_compared);
        }
        return file;
    }
    session::OtherCluster cluster(context, name);
    session::Management api(context, cluster.settings(), cluster.credentials(), context.deadline(setup::k_setup_time));
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "login");
    auto state = setup::get_visible_setup(api, user, std::nullopt, policy::checkpoint_of(context, api));
    if (state.tenant) {
        notes.push_back(fmt::format("not compared, because the user of {} may not read them: {}", name,
                                    setup::hidden_text(state.setup)));
        setup::keep_vhosts(state.setup, vhosts_of(state.setup)); // without global parameters, as in its exports
    }
    return std::move(state.setup);
}

/// The contexts that are compared count, and not the one in force.
std::set<std::string> compared_vhosts(Context& context, DiffOptions const& options)
{
    if (context.is_typed("--only-vhost") || options.vhosts.names != context.settings().only_vhosts) {
        return options.vhosts.as_set();
    }
    std::set<std::string> vhosts;
    for (auto const& name : {options.before, options.after}) {
        if (!is_file(name)) {
            auto const only = session::OtherCluster(context, name).settings().only_vhosts;
            vhosts.insert(only.begin(), only.end());
        }
    }
    return vhosts;
}

ExitCode diff(Context& context, DiffOptions const& options)
{
    std::vector<std::string> notes;
    auto unused = typed_variables(context, options.source);
    auto before = read_side(context, options, options.before, notes, unused);
    auto after = read_side(context, options, options.after, notes, unused);
    refuse_unused_variables(unused);
    auto const compared = setup::diff_of(std::move(before), std::move(after), compared_vhosts(context, options));
    if (context.wants_table()) {
        std::ranges::for_each(notes, [&](auto const& note) { context.console.answer_line("note: " + note); });
        context.console.answer(setup_diff_page(compared, options.before, options.after));
    } else {
        answer_plan(context, compared, notes);
    }
    return !compared.empty() ? ExitCode::no : compared.is_partial ? ExitCode::partial : ExitCode::ok;
}

} // namespace

void add_setup_diff(Command setup)
{
    auto const options = std::make_shared<DiffOptions>();
    auto const diffing =
        setup.add_command("diff", "Compare the definitions of two files or clusters (named by their contexts)");
    diffing.add_text("before", options->before, "A", "file or context").required();
    diffing.add_text("after", options->after, "B", "file or context; a value that differs is shown as \"in A -> in B\"")
        .required();
    add_variable_options(diffing, options->source);
    add_only_vhost(diffing, options->vhosts, "only this vhost, without users and global parameters");
    diffing.add_check([options](Context& context) {
        if (options->vhosts.empty()) {
            warn_of_unused_vhost(context, "all vhosts and users are compared; for one vhost, use --only-vhost");
        }
    });
    diffing.set_examples({{"rmqha setup diff staging production", "exits 1 if the two clusters differ"},
                          {"rmqha setup diff yesterday.toml production", "what has changed since"}});
    diffing.set_action({needs::k_by_name | Need::context | Need::vhost, Effect::reads, Scope::vhosts}, diff, options);
}

} // namespace rmqha::cmd
