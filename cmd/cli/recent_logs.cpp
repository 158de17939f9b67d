#include "cmd/cli/recent_logs.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"

#include "health/snapshot.hpp"
#include "logs/client_errors.hpp"

#include <algorithm>

namespace rmqha::cmd {
namespace {

std::vector<logs::LogInput> open_logs(session::Session& session, health::Snapshot const& snapshot)
{
    std::vector<std::string> names;
    for (std::size_t i = 0; i < session.settings().nodes.size(); ++i) {
        names.push_back(snapshot.nodes.at(i).name);
    }
    if (std::ranges::count(names, "") > 0) {
        names = known_names(session);
    }
    std::shared_ptr<runner::Runner> const runner = make_runner(session, names);
    std::vector<logs::LogInput> inputs;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (snapshot.nodes.at(i).up()) {
            auto const path =
                runner->places(names[i], session.clock.now() + std::chrono::seconds(10), session.stop).log;
            std::shared_ptr<runner::Stream> const stream = runner->read(names[i], path, logs::k_recent_bytes);
            inputs.push_back(
                {.path = path, .node = names[i], .fetch = [runner, stream](auto deadline, auto const& stop) {
                     return stream->next(deadline, stop);
                 }});
        }
    }
    return inputs;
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
    return {.open = [&session](health::Snapshot const& snapshot) { return open_logs(session, snapshot); },
            .is_required = true};
}

} // namespace rmqha::cmd
