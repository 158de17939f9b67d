#include "cmd/cli/procedures.hpp"

#include "procedure/lock.hpp"

#include <utility>

namespace rmqha::cmd {

procedure::Journal journal_of(Context& context, std::string event)
{
    return {base::History(base::History::default_file()), cluster_label(context.settings()), std::move(event)};
}

std::vector<base::FileLock> lock_nodes(Context& context)
{
    return procedure::lock_out_others(base::state_home() / "failover", config::labels(context.settings().nodes));
}

Option add_resume(Command command, bool& resume)
{
    return command.add_flag("--resume", resume, "Only continue an interrupted run; exit with 1 if there is none");
}

base::Error nothing_to_resume()
{
    return {base::ExitCode::no, "--resume: no interrupted run found",
            "See `rmqha failover history`. To start a new run, leave out --resume."};
}

} // namespace rmqha::cmd
