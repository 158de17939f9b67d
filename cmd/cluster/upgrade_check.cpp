#include "cmd/cli/options.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/upgrade_question.hpp"

#include <memory>

namespace rmqha::cmd {
namespace {

using base::ExitCode;
using maintenance::Verdict;

struct UpgradeCheckOptions {
    std::string to;
    UpgradeQuestion question;
};

ExitCode check_upgrade(Context& context, UpgradeCheckOptions const& options)
{
    auto question = options.question;
    question.to = version_wanted(options.to);
    auto const report = ask_for_upgrade(context, question);
    auto& console = context.console;
    console.answer(context.wants_table() ? upgrade_page(report, console.layout())
                                         : upgrade_json(report, context.format() == output::Format::json));
    auto const verdict = report.upgrade.verdict;
    return verdict == Verdict::yes ? ExitCode::ok : verdict == Verdict::no ? ExitCode::no : ExitCode::partial;
}

} // namespace

void add_cluster_upgrade_check(Command cluster)
{
    auto const options = std::make_shared<UpgradeCheckOptions>();
    auto const command =
        cluster.add_command("upgrade-check", "Check whether the cluster can be upgraded now, and what to do first");
    command.add_text("--to", options->to, "VERSION", "Version to upgrade to: 4.2, or 4.2.1").required();
    add_upgrade_options(command, options->question);
    command.set_examples({{"rmqha cluster upgrade-check --to 4.3",
                           "exits 0 if the next step can be taken now, 1 if not, 3 if not everything is known"}});
    command.set_action({needs::k_hosts, Effect::reads, Scope::nodes}, check_upgrade, options);
}

} // namespace rmqha::cmd
