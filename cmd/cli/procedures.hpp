#pragma once

#include "cmd/cli/options.hpp"
#include "procedure/journal.hpp"

#include "base/file.hpp"

#include <string>
#include <vector>

// What commands share that work on a cluster in several steps.
namespace rmqha::cmd {

/// Where steps of this kind ("form", "recovery") are written down for the context's cluster.
procedure::Journal journal_of(Context& context, std::string event);

/// Keeps other procedures away from the context's nodes. Throws as procedure::lock_out_others() does.
std::vector<base::FileLock> lock_nodes(Context& context);

/// --resume: whether only an interrupted run may be continued.
Option add_resume(Command command, bool& resume);

/// What --resume ends with when there is none.
base::Error nothing_to_resume();

} // namespace rmqha::cmd
