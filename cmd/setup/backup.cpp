#include "cmd/cli/options.hpp"
#include "cmd/setup/answer.hpp"
#include "cmd/setup/commands.hpp"
#include "setup/backups.hpp"
#include "setup/export.hpp"
#include "setup/translate.hpp"

#include "base/file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;

struct BackupOptions {
    std::string folder;
    std::size_t keep = 0; ///< 0: all
};

struct RestoreOptions {
    std::string file;
    bool quorum = false;
};

/// Only after the new one is written.
void remove_surplus(Context& context, std::filesystem::path const& folder, std::string const& cluster, std::size_t keep)
{
    std::vector<std::string> names;
    for (auto const& entry : std::filesystem::directory_iterator(folder)) {
        names.push_back(entry.path().filename().string());
    }
    for (auto const& name : setup::surplus_backups(std::move(names), cluster, keep)) {
        std::error_code failed;
        std::filesystem::remove(folder / name, failed);
        if (failed) {
            context.console.warn(fmt::format("{}: cannot delete: {}", (folder / name).string(), failed.message()));
        } else {
            context.console.detail(fmt::format("deleted {}", (folder / name).string()));
        }
    }
}

ExitCode backup(Context& context, BackupOptions const& options)
{
    auto const folder = options.folder.empty() ? base::state_home() / "backups" : std::filesystem::path(options.folder);
    session::Management api(context, setup::k_setup_time);
    auto const cluster = api.get(management::path::k_overview, management::read_overview, "overview").cluster_name;
    auto const state = setup::get_setup(api);
    auto const path = folder / setup::backup_name(cluster, context.clock.wall());
    base::write_file(path, setup::to_backup(state.setup, state.version));
    context.console.answer_line(path.string());
    if (options.keep > 0) {
        remove_surplus(context, folder, cluster, options.keep);
    }
    return ExitCode::ok;
}

/// What the cluster has besides the backup, or other than there, apart from what every new cluster has.
void require_empty(setup::SetupComparison const& compared)
{
    auto const& others = compared.plan.not_in_files;
    auto const found = std::ranges::find_if(others, [](setup::Identity const& id) {
        return id.kind == setup::Kind::exchange || id.kind == setup::Kind::queue ||
               (id.kind == setup::Kind::vhost && id.vhost != "/");
    });
    if (found != others.end()) {
        throw Error(ExitCode::usage, fmt::format("the cluster is not empty: {} is not in the backup", title_of(*found)),
                    "Nothing was changed. To add the backup to a cluster in use: rmqha setup apply");
    }
}

setup::Desired read_backup(Context& context, RestoreOptions const& options, std::string const& user,
                           std::string const& version, std::vector<std::string>& notes)
{
    auto const text = base::read_file(options.file, ExitCode::data);
    if (!text) {
        throw Error(ExitCode::data, fmt::format("{}: no such file", options.file),
                    "Create one with `rmqha setup backup`.");
    }
    auto const read = setup::parse_setup(*text, {.path = options.file});
    if (read.version.empty()) {
        throw Error(ExitCode::data, fmt::format("{}: not a backup, as it has no rabbitmq_version", options.file),
                    "To apply other files: rmqha setup apply");
    }
    if (setup::is_older(version, read.version)) {
        throw Error(
            ExitCode::data,
            fmt::format("{}: a backup of RabbitMQ {}, and this cluster runs {}", options.file, read.version, version),
            "Restore it into a cluster of the same or a newer version.");
    }
    std::ranges::for_each(read.notes, [&context](auto const& note) { context.console.warn(note); });
    auto state = setup::expanded(read, {});
    notes = setup::translate(state, {.from = read.version, .to = version, .quorum = options.quorum});
    if (std::erase_if(state.objects, [&user](setup::Object const& object) {
            return object.id.kind == setup::Kind::user && object.id.names.front() == user;
        }) > 0) {
        notes.push_back(fmt::format("user \"{}\" keeps its password, as it is logged in", user));
    }
    return state;
}

ExitCode restore(Context& context, RestoreOptions const& options)
{
    session::Management api(context, setup::k_setup_time);
    setup::PlanOptions const planning{.user =
                                          api.get(management::path::k_whoami, management::read_whoami, "login").name};
    auto actual = setup::get_setup(api);
    actual.abilities = setup::get_abilities(api);
    std::vector<std::string> notes;
    auto const compared =
        setup::compare_setups(read_backup(context, options, planning.user, actual.version, notes), actual, planning);
    require_empty(compared);
    if (context.dry_run() || compared.empty()) {
        answer_plan(context, compared, notes);
    } else {
        answer_done(context, compared, setup::carry_out(context, api, compared, actual, planning), notes);
    }
    return compared.plan.obstacles.empty() ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_setup_backup(Command setup)
{
    auto const options = std::make_shared<BackupOptions>();
    auto const saving = setup.add_command("backup", "Save the cluster's whole set-up, for cron");
    saving.add_text("--dir", options->folder, "DIR", "folder for the backups (default: in the state folder)");
    saving.add_number("--keep", options->keep, {.low = 1, .high = 1'000'000},
                      "delete all but the newest N backups of this cluster (default: keep all)");
    saving.set_examples({{"rmqha setup backup --dir /var/backups/rabbitmq --keep 30", "prints the new file's name"}});
    saving.set_action(Effect::reads, backup, options);

    auto const restoring = std::make_shared<RestoreOptions>();
    auto const restored =
        setup.add_command("restore", "Restore a backup into an empty cluster of the same or a newer version");
    restored.add_text("file", restoring->file, "FILE", "backup, or definitions exported by RabbitMQ").required();
    restored.add_flag("--quorum", restoring->quorum,
                      "make quorum queues of mirrored queues, where RabbitMQ 4 has no mirrors");
    restored.set_examples(
        {{"rmqha setup restore backup.json --dry-run", "what would be created, and what a newer version changes"},
         {"rmqha setup restore backup.json --quorum", "move to RabbitMQ 4 with replicated queues"}});
    restored.set_action(Effect::plans, restore, restoring);
}

} // namespace rmqha::cmd
