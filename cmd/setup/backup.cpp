#include "cmd/cli/options.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/setup/applying.hpp"
#include "cmd/setup/commands.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "policy/requests.hpp"
#include "release/features.hpp"
#include "setup/backups.hpp"
#include "setup/export.hpp"
#include "setup/replication.hpp"
#include "setup/tenant.hpp"
#include "setup/translate.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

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

/// Only after the new one is written. Returns the files that are deleted, or with --dry-run would be.
std::vector<std::string> rotate(Context& context, std::filesystem::path const& newest, std::string const& cluster_id,
                                std::size_t keep)
{
    auto const rotation = setup::rotation_of(newest, cluster_id, keep);
    if (rotation.of_unknown_origin > 0) {
        context.console.note(fmt::format("{}: keeping {} without a cluster ID, which may be another cluster's",
                                         newest.parent_path().string(),
                                         base::counted(rotation.of_unknown_origin, "backup")));
    }
    std::vector<std::string> deleted;
    for (auto const& path : rotation.surplus) {
        std::error_code failed;
        if (!context.dry_run() && std::filesystem::remove(path, failed)) {
            context.console.detail(fmt::format("deleted {}", path.string()));
        }
        if (failed) {
            context.console.warn_incomplete(fmt::format("{}: cannot delete: {}", path.string(), failed.message()));
        } else {
            deleted.push_back(path.string());
        }
    }
    return deleted;
}

ExitCode backup(Context& context, BackupOptions const& options)
{
    if (context.console.answers_to_terminal()) { // a cron job may share its options, and a complete backup does no harm
        warn_of_unused_vhost(context, base::advice("a backup has all vhosts; for one, use `{}`",
                                                   base::command("rmqha setup export --only-vhost"))
                                          .text());
    }
    auto const folder = options.folder.empty() ? base::state_home() / "backups" : std::filesystem::path(options.folder);
    session::Management api(context, setup::k_setup_time);
    auto const cluster = api.get(management::path::k_overview, management::read_overview, "overview").cluster_name;
    auto state = setup::with_exact_bindings(context, api, setup::get_setup(api, policy::checkpoint_of(context, api)));
    setup::keep_subscriptions(state.setup);
    auto const path = folder / setup::backup_name(cluster, context.clock.wall());
    if (!context.dry_run()) {
        base::write_file(path, setup::to_backup(state.setup, state.version, state.id));
    }
    auto const deleted = options.keep > 0 ? rotate(context, path, state.id, options.keep) : std::vector<std::string>{};
    if (!context.wants_table()) {
        auto const json =
            output::document({{"file", path.string()}, {"deleted", deleted}, {"dry_run", context.dry_run()}});
        answer_json(context, with_changed(context, json, true));
    } else if (context.dry_run()) {
        context.console.answer_line("would write " + path.string());
        for (auto const& name : deleted) {
            context.console.answer_line("would delete " + name);
        }
    } else {
        context.console.answer_line(path.string());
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
                    "Nothing was changed. To add the backup to a cluster in use: " +
                        base::command("rmqha setup apply"));
    }
}

setup::ClusterState read_backup(Context& context, RestoreOptions const& options, setup::ClusterState const& actual)
{
    auto const& version = actual.version;
    auto const text = base::read_file(options.file, ExitCode::data);
    if (!text) {
        throw Error(ExitCode::data, fmt::format("{}: no such file", options.file),
                    base::advice("Create one with `{}`.", base::command("rmqha setup backup")));
    }
    auto const read = setup::parse_setup(
        *text, {.path = options.file, .checkpoint = [&context] { context.stop.throw_if_requested(); }});
    if (read.version.empty()) {
        throw Error(ExitCode::data, fmt::format("{}: not a backup, as it has no rabbitmq_version", options.file),
                    "To apply other files: " + base::command("rmqha setup apply"));
    }
    if (setup::is_older(version, read.version)) {
        throw Error(
            ExitCode::data,
            fmt::format("{}: a backup of RabbitMQ {}, and this cluster runs {}", options.file, read.version, version),
            "Restore it into a cluster of the same or a newer version.");
    }
    std::ranges::for_each(read.notes, [&context](auto const& note) { context.console.warn(note); });
    setup::ClusterState saved{.setup = setup::desired_of(context, read, actual, setup::Listing::complete),
                              .version = read.version};
    setup::resolve_queue_types(saved.setup);
    return saved;
}

ExitStatus restore(Context& context, RestoreOptions const& options)
{
    session::Management api(context, setup::k_setup_time);
    auto run = begin_run(context, api, {});
    setup::require_tag(!run.actual.tenant, "setup restore", setup::Kind::user);
    run.is_restore = true;
    auto const saved = read_backup(context, options, run.actual);
    setup::ClusterState restored{.setup = saved.setup, .version = run.actual.version};
    run.notes =
        setup::translate(restored.setup, {.from = saved.version, .to = restored.version, .quorum = options.quorum});
    auto const& user = run.options.user;
    if (std::erase_if(restored.setup.objects, [&user](setup::Object const& object) {
            return object.id.kind == setup::Kind::user && object.id.names.front() == user;
        }) > 0) {
        run.notes.push_back(fmt::format("user \"{}\" keeps its password, as it is logged in", user));
    }
    run.compared = setup::compare_with_cluster(context, api, restored.setup, run.actual, run.options);
    require_empty(run.compared);
    if (!run.compared.empty()) {
        setup::add_translation(run.compared.consequences, saved, restored);
    }
    if (release::has(saved.version, release::Feature::mirroring)) {
        setup::add_objections(
            run.compared, setup::lost_replication(run.compared.plan, saved.setup.policies.policies, restored.version));
    }
    return apply_run(context, api, std::move(run));
}

} // namespace

void add_setup_backup(Command setup)
{
    auto const options = std::make_shared<BackupOptions>();
    auto const saving = setup.add_command("backup", "Save all of the cluster's definitions; suitable for cron");
    saving.add_text("--dir", options->folder, "DIR", "directory for the backups (default: in the state directory)");
    saving.add_number("--keep", options->keep, {.low = 1, .high = 1'000'000},
                      "delete all but the newest N backups of this cluster (default: keep all)");
    saving.set_examples({{"rmqha setup backup --dir /var/backups/rabbitmq --keep 30", "prints the new file's name"}});
    saving.set_action({needs::k_api, Effect::writes_files, Scope::cluster}, backup, options);

    auto const restoring = std::make_shared<RestoreOptions>();
    auto const restored =
        setup.add_command("restore", "Restore a backup into an empty cluster of the same or a newer version");
    restored.add_text("file", restoring->file, "FILE", "backup, or definitions exported by RabbitMQ").required();
    restored.add_flag("--quorum", restoring->quorum,
                      "convert mirrored queues to quorum queues when restoring to RabbitMQ 4");
    add_accept(restored);
    restored.set_examples(
        {{"rmqha setup restore backup.json --dry-run", "what would be created, and what a newer version changes"},
         {"rmqha setup restore backup.json --quorum", "move to RabbitMQ 4 with replicated queues"}});
    restored.set_action({needs::k_api_and_amqp, Effect::changes, Scope::cluster}, restore, restoring);
}

} // namespace rmqha::cmd
