#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/cluster/cluster_file.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/page/steps.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "membership/tls_files.hpp"
#include "output/json.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <memory>

namespace rmqha::cmd {
namespace {

constexpr base::milliseconds k_install_time = std::chrono::minutes(10); ///< when no --deadline says otherwise

struct TlsInstallOptions {
    std::string directory = "tls";
};

base::Advice installation_page(membership::Installation const& installation, TlsInstallOptions const& options,
                               bool dry_run)
{
    base::Advice text;
    for (auto const& file : installation.written) {
        text += fmt::format("{}: {} {}\n", file.node, dry_run ? "would write" : "wrote", file.path);
    }
    if (auto const& stuck = installation.outcome.stuck) {
        return text + stuck_text(*stuck);
    }
    if (text.empty()) {
        return "all nodes already have these files\n";
    }
    return dry_run ? text
                   : text + base::advice(
                                "\nNext:\n  {}\n  {}\n", base::command("rmqha cluster rolling-restart"),
                                base::command("rmqha cluster tls check --authority {}", options.directory + "/ca.pem"));
}

nlohmann::ordered_json installation_json(membership::Installation const& installation, bool dry_run)
{
    auto json = output::document({{"dry_run", dry_run},
                                  {"done", installation.outcome.done() && !dry_run},
                                  {"files", nlohmann::ordered_json::array()}});
    for (auto const& file : installation.written) {
        json["files"].push_back({{"node", file.node}, {"path", file.path}});
    }
    if (auto const& stuck = installation.outcome.stuck) {
        json["problem"] = stuck_json(*stuck);
    }
    return json;
}

base::ExitCode install_tls(Context& context, TlsInstallOptions const& options)
{
    require_hosts(context);
    if (runs_local_cluster(context)) {
        throw base::Error(base::ExitCode::usage, "a local cluster makes its own certificates",
                          "Start one with: " + base::command("rmqha cluster up --tls"));
    }
    auto const names = known_names(context);
    std::vector<membership::HostFile> files;
    for (std::size_t i = 0; i < names.size(); ++i) {
        std::ranges::copy(membership::tls_files_for(options.directory, names[i], context.settings().nodes.at(i).host),
                          std::back_inserter(files));
    }
    auto const runner = make_runner(context, names);
    auto const journal = journal_of(context, "tls-install");
    membership::Installation installation;
    run_procedure(context,
                  {.runner = *runner, .journal = journal, .timeout = k_install_time, .dry_run = context.dry_run()},
                  [&](procedure::World const& world) { installation = membership::install_files(files, world); });
    add_context_option(context, installation.outcome.stuck);
    auto const page = typed_page(context, installation_page(installation, options, context.dry_run()));
    answer(context, page,
           with_changed(context, installation_json(installation, context.dry_run()), !installation.written.empty()));
    return installation.outcome.done() ? base::ExitCode::ok : base::ExitCode::no;
}

} // namespace

void add_cluster_tls_install(Command tls)
{
    auto const options = std::make_shared<TlsInstallOptions>();
    auto const install = tls.add_command("install", "Copy the certificates and their settings to the nodes' hosts");
    install.add_text("dir", options->directory, "[DIR]", "Directory that tls init wrote (default tls)");
    install.set_examples({{"rmqha cluster tls install", "then restart the nodes with rolling-restart"}});
    install.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, install_tls, options);
}

} // namespace rmqha::cmd
