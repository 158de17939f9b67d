#include "recover/host_faults.hpp"

#include "base/advice.hpp"
#include "base/last_line.hpp"
#include "base/shell.hpp"
#include "recover/look.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <sstream>

namespace rmqha::recover {
namespace {

using Words = std::vector<std::string>;
using HostQuery = std::function<std::string(Words)>; ///< the output of a command; empty if it cannot be run

std::string parent_of(std::string const& path)
{
    return std::filesystem::path(path).parent_path();
}

void add_files_of_root(Node& node, HostQuery const& query)
{
    auto const& places = node.places;
    node.files_of_root.clear();
    if (node.owner.empty() || node.owner == "root") {
        return;
    }
    for (auto const& path : {places.data, places.data + "-feature_flags", places.data + "-plugins-expand",
                             places.data + ".pid", places.cookie, places.log}) {
        if (path.starts_with('/') &&
            !query({"find", "-H", path, "-user", "root", "!", "-name", "rmqha-*", "-print", "-quit"}).empty()) {
            node.files_of_root.push_back(path);
        }
    }
}

/// `is_missed`: whether the cluster may count a node of that name, which is down and not among those given.
void add_renaming(Node& node, std::function<bool(std::string const&)> const& is_missed, HostQuery const& query)
{
    auto const namesakes = node.name.substr(0, node.name.find('@')) + "@*";
    std::istringstream paths(query({"find", "-H", parent_of(node.places.data), "-maxdepth", "1", "-name", namesakes}));
    node.renaming.reset();
    for (std::string line; std::getline(paths, line);) {
        std::filesystem::path const path(line);
        if (path.filename() != node.name && is_missed(path.filename())) {
            node.renaming = {.from = path.filename(), .to = node.name};
        } else if (!node.serves && path.extension() == ".pid" && path.stem() != node.name &&
                   query({"cat", "/proc/" + base::last_line(query({"cat", line})) + "/comm"}).starts_with("beam") &&
                   path.stem().string().ends_with("@" + base::last_line(query({"hostname", "-s"})))) {
            node.renaming = {.from = node.name, .to = path.stem()};
        }
    }
}

} // namespace

void add_host_faults(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop)
{
    Words strangers;
    for (auto const& node : facts.nodes) {
        std::ranges::copy_if(node.members, std::back_inserter(strangers), [&](std::string const& name) {
            return !facts.missing({name}).empty() && !facts.is_seen_running(name);
        });
    }
    for (auto& node : facts.nodes) {
        if (!node.unreached.empty() || node.places.platform != runner::Platform::host) {
            continue;
        }
        auto const query = [&](Words argv) {
            return run_on_files(runner, node, std::move(argv), deadline, stop).value_or(base::Finished{}).output;
        };
        if (node.life.was_denied || node.last_words.contains("eacces")) {
            node.owner = owner_of_home(runner, node, deadline, stop);
            add_files_of_root(node, query);
        }
        if (!node.serves && (node.life.met_read_only || node.output.contains("erofs"))) {
            node.read_only =
                base::last_line(query({"find", "-H", parent_of(node.places.data), "-maxdepth", "0", "!", "-writable"}));
        }
        auto const state = classify(facts, node);
        bool const is_unlisted = state.is_separate() && state.membership == Membership::unknown;
        auto const is_missed = [&](std::string const& name) { // with Khepri, only the files of a stopped node name it
            return contains(strangers, name) ||
                   (is_unlisted && std::ranges::any_of(facts.nodes, [&](Node const& other) {
                        auto const found =
                            &other == &node || !other.unreached.empty()
                                ? std::nullopt
                                : run_on_files(runner, other,
                                               {"grep", "-rqsF", name, other.places.data + "/coordination"}, deadline,
                                               stop);
                        return found && found->status == 0;
                    }));
        };
        if (!strangers.empty() || !node.serves || is_unlisted) {
            add_renaming(node, is_missed, query);
        }
    }
}

std::optional<Stuck> stuck_at_host_fault(Node const& node)
{
    Command const stop{node.name, runner::Act::stop};
    if (auto const& renaming = node.renaming) {
        auto const setting = fmt::format("umask 022; (echo; echo NODENAME={}) >>/etc/rabbitmq/rabbitmq-env.conf",
                                         base::shell_word(renaming->from));
        return Stuck{
            node.name,
            fmt::format("its host was renamed: RabbitMQ calls itself {} there, and does not use the data of {}",
                        renaming->to, renaming->from),
            base::advice("That data is still in {}. If clients have used {}, save their messages first with {}.\nGive "
                         "the node its old name, which must resolve on all hosts, and try again:",
                         parent_of(node.places.data), renaming->to, base::command("rmqha queue dump")),
            {stop, {node.name, Words{"sh", "-c", setting}}, {node.name, runner::Act::start}}};
    }
    if (!node.read_only.empty()) {
        return Stuck{node.name, fmt::format("{} is on a read-only file system (erofs)", node.read_only),
                     "Its data may be intact. See in the kernel's log why it is read-only, and check it with fsck. "
                     "Then remount it "
                     "read-write, and try again."};
    }
    if (node.files_of_root.empty()) {
        return std::nullopt;
    }
    Words chown{"chown", "-RH", node.owner + ":"};
    chown.insert(chown.end(), node.files_of_root.begin(), node.files_of_root.end());
    return Stuck{node.name,
                 fmt::format("permission denied (eacces): root owns files in {}", node.files_of_root.front()),
                 "RabbitMQ may have been started as root once. Give the files back, and try again:",
                 {stop, {node.name, std::move(chown)}}};
}

} // namespace rmqha::recover
