#include "health/check_state_file.hpp"

#include "base/digest.hpp"
#include "base/error.hpp"
#include "base/file.hpp"
#include "flow/collect.hpp"
#include "health/members.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <iterator>
#include <sstream>

namespace rmqha::health {
namespace {

/// Whether both are for the same and have a node in common.
bool follows(std::string const& cluster, std::string const& other)
{
    auto const last = cluster.rfind(' ');
    auto const others = ' ' + other;
    if (last == std::string::npos || !others.ends_with(cluster.substr(last))) {
        return false;
    }
    std::istringstream nodes(cluster.substr(0, last));
    return std::any_of(std::istream_iterator<std::string>(nodes), {},
                       [&](std::string const& node) { return others.find(' ' + node + ' ') != std::string::npos; });
}

/// Nodes may have been added or removed since the last run.
CheckState& state_of_runs(CheckStates& states, std::string const& cluster)
{
    if (auto const known = states.find(cluster); known != states.end()) {
        return known->second;
    }
    CheckState latest;
    for (auto const& [other, state] : states) {
        if (state.updated > latest.updated && follows(cluster, other)) {
            latest = state;
        }
    }
    return states[cluster] = std::move(latest);
}

} // namespace

Judgement CheckStateFile::judge(std::string const& cluster, std::vector<Finding> findings, Snapshot const* snapshot,
                                JudgeOptions const& options, base::TimePoint deadline)
{
    require_regular();
    std::optional<base::FileLock> lock;
    if (m_access == Access::read_write) {
        lock.emplace(m_path.string() + ".lock", deadline);
    }
    auto states = read();
    CheckState& state = state_of_runs(states, cluster);
    std::size_t silenced = 0;
    // Told once: a check that is not about restarts leaves them to one that is.
    if (snapshot != nullptr && options.codes.contains("NODE-RESTARTED")) {
        auto restarts = restarts_of(state, *snapshot);
        silenced = silence(restarts, options.silences);
        std::move(restarts.begin(), restarts.end(), std::back_inserter(findings));
    }
    if (snapshot != nullptr) {
        remember_names(state.names, *snapshot);
        state.flow = snapshot->flow ? snapshot->flow->history : state.flow;
    }
    auto judgement = health::judge(state, findings, options);
    judgement.silenced = silenced;
    if (lock) {
        base::rewrite_file(m_path, to_text(states, options.now));
    }
    return judgement;
}

bool CheckStateFile::take_turn(std::string const& cluster, std::optional<base::FileLock>& turn)
{
    require_regular();
    try {
        if (m_access == Access::read_write) {
            turn.emplace(fmt::format("{}.{:016x}.lock", m_path.string(), base::digest(cluster)),
                         std::chrono::steady_clock::now());
        }
        return true;
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::timeout) {
            throw;
        }
        m_access = Access::read_only;
        return false;
    }
}

CheckState CheckStateFile::recall(std::string const& cluster) const
{
    try {
        require_regular();
        auto const text = base::read_file(m_path);
        auto states = text ? parse_check_states(*text) : std::nullopt;
        return states ? state_of_runs(*states, cluster) : CheckState{};
    } catch (base::Error const&) {
        return {};
    }
}

void CheckStateFile::keep_untold(std::string const& cluster, std::vector<Notice> untold, base::TimePoint deadline)
{
    base::FileLock const lock(m_path.string() + ".lock", deadline);
    auto states = read();
    CheckState& state = states[cluster];
    state.untold = std::move(untold);
    base::rewrite_file(m_path, to_text(states, state.updated));
}

void CheckStateFile::require_regular() const
{
    std::error_code error;
    auto const kind = std::filesystem::status(m_path, error).type();
    if (kind == std::filesystem::file_type::none) {
        auto reason = error.message();
        reason.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(reason.front())));
        base::fail(base::ExitCode::unavailable, "cannot use {}: {}", m_path.string(), reason);
    }
    if (kind != std::filesystem::file_type::regular && kind != std::filesystem::file_type::not_found) {
        base::fail(base::ExitCode::unavailable, "cannot use {}: not a regular file", m_path.string());
    }
}

CheckStates CheckStateFile::read()
{
    auto const text = base::read_file(m_path);
    auto states = text ? parse_check_states(*text) : CheckStates{};
    if (!states && !may_be_check_states(*text)) {
        throw base::Error(base::ExitCode::unavailable,
                          fmt::format("cannot use {}: not a state file of rmqha", m_path.string()),
                          "Give another path with --state-file; this file was left unchanged.");
    }
    if (!states) {
        m_notes.push_back(fmt::format("{} is damaged: the results of earlier runs are lost", m_path.string()));
        states.emplace();
    }
    return *std::move(states);
}

} // namespace rmqha::health
