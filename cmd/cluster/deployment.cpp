#include "cmd/cluster/deployment.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "output/json.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using deploy::File;
namespace fs = std::filesystem;

enum class FileState { written, unchanged, kept };

std::string_view word_of(FileState state, bool dry_run)
{
    switch (state) {
    case FileState::written:
        return dry_run ? "new" : "written";
    case FileState::unchanged:
        return "unchanged";
    case FileState::kept:
        break;
    }
    return "kept";
}

/// Throws when it would replace what somebody has changed.
FileState state_of(fs::path const& path, File const& file, bool force)
{
    auto const present = base::read_file(path, ExitCode::unavailable);
    if (!present) {
        return FileState::written;
    }
    if (file.secret()) {
        return FileState::kept;
    }
    if (*present != file.text && !force) {
        throw Error(ExitCode::no, fmt::format("{}: exists, and would be changed", path.string()),
                    "To replace it: --force. To keep it, choose another directory: --output DIR. No file was written.");
    }
    return *present == file.text ? FileState::unchanged : FileState::written;
}

/// New ones beside old ones would not fit together.
void require_all_or_none(fs::path const& folder, std::vector<File> const& files, std::vector<FileState> const& states)
{
    bool const kept = std::ranges::count(states, FileState::kept) > 0;
    for (std::size_t i = 0; i < files.size(); ++i) {
        if (kept && files[i].secret() && !files[i].derived && states[i] != FileState::kept) {
            throw Error(ExitCode::no,
                        fmt::format("{}: missing, and other secrets of the cluster are there",
                                    (folder / files[i].path).string()),
                        "Restore it. For a new cluster, delete the other secrets too.");
        }
    }
}

nlohmann::ordered_json deployment_json(fs::path const& folder, Deployment const& deployment,
                                       std::vector<FileState> const& states, bool dry_run)
{
    auto json = output::document(
        {{"dry_run", dry_run}, {"folder", folder.string()}, {"files", nlohmann::ordered_json::array()}});
    for (std::size_t i = 0; i < states.size(); ++i) {
        json["files"].push_back({{"path", deployment.files[i].path},
                                 {"state", word_of(states[i], dry_run)},
                                 {"secret", deployment.files[i].secret()}});
    }
    json["notes"] = deployment.notes;
    json["next"] = deployment.next;
    return json;
}

std::string deployment_page(fs::path const& folder, Deployment const& deployment, std::vector<FileState> const& states,
                            bool dry_run)
{
    std::size_t width = 0;
    for (auto const& file : deployment.files) {
        width = std::max(width, file.path.size());
    }
    auto text = fmt::format("{}{}:\n", dry_run ? "would write to " : "", folder.string());
    for (std::size_t i = 0; i < states.size(); ++i) {
        auto const& file = deployment.files[i];
        text += fmt::format("  {:<{}}  {}{}\n", file.path, width, word_of(states[i], dry_run),
                            file.secret() ? ", secret" : "");
    }
    for (auto const& note : deployment.notes) {
        text += note + "\n";
    }
    text += "\nNext:\n";
    text += folder.empty() || folder == "." ? "" : fmt::format("  cd {}\n", folder.string());
    for (auto const& line : deployment.next) {
        text += fmt::format("  {}\n", line);
    }
    return text;
}

} // namespace

fs::path folder_of(DeploymentOptions const& options, std::string const& name)
{
    return options.folder.empty() ? name : options.folder;
}

ExitCode write_deployment(Context& context, DeploymentOptions const& options, Deployment const& deployment)
{
    if (options.folder == "-") {
        if (deployment.files.size() != 1) {
            throw Error(ExitCode::usage, "--output -: these are several files", "Give a directory: --output DIR");
        }
        context.console.answer(deployment.files.front().text);
        return ExitCode::ok;
    }
    auto const folder = folder_of(options, deployment.name);
    std::vector<FileState> states;
    for (auto const& file : deployment.files) {
        states.push_back(state_of(folder / file.path, file, options.force));
    }
    require_all_or_none(folder, deployment.files, states);
    if (!context.dry_run()) {
        for (std::size_t i = 0; i < states.size(); ++i) {
            auto const& file = deployment.files[i];
            if (states[i] == FileState::written) {
                base::write_file(folder / file.path, file.text, file.mode);
            }
        }
    }
    answer(context, output::escaped_lines(deployment_page(folder, deployment, states, context.dry_run())),
           with_changed(context, deployment_json(folder, deployment, states, context.dry_run()),
                        std::ranges::count(states, FileState::written) > 0));
    return ExitCode::ok;
}

} // namespace rmqha::cmd
