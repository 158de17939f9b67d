#include "cmd/cli/recent_logs.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"

#include "health/snapshot.hpp"
#include "incident/log_source.hpp"
#include "logs/client_errors.hpp"

#include <algorithm>

namespace rmqha::cmd {
namespace {

std::vector<logs::LogInput> open_logs(session::Session& session, health::Snapshot const& snapshot,
                                      base::TimePoint deadline)
{
    std::vector<std::string> names;
    for (std::size_t i = 0; i < session.settings().nodes.size(); ++i) {
        names.push_back(snapshot.nodes.at(i).name);
    }
    if (std::ranges::count(names, "") > 0) {
        names = known_names(session);
    }
    std::vector<std::string> up;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (snapshot.nodes.at(i).up()) {
            up.push_back(names[i]);
        }
    }
    auto const now = std::chrono::floor<logs::Time::duration>(std::chrono::system_clock::now());
    return incident::logs_of(make_runner(session, names), up,
                             {.since = now - logs::k_recent_time, .bytes = logs::k_recent_bytes, .with_output = false},
                             {deadline, session.stop});
}

} // namespace

void add_no_logs(Command command, bool& no_logs)
{
    command.add_flag("--no-logs", no_logs, "do not read the last minutes of the nodes' logs");
}

health::LogSource available_logs(session::Session& session)
{
    auto source = required_logs(session);
    return {.open = has_runner(session) ? source.open : nullptr};
}

health::LogSource required_logs(session::Session& session)
{
    return {.open = [&session](auto const& snapshot, auto deadline) { return open_logs(session, snapshot, deadline); },
            .is_required = true};
}

} // namespace rmqha::cmd
