#pragma once

#include "base/advice.hpp"
#include "policy/export.hpp"
#include "policy/plan.hpp"
#include "session/session.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rmqha::session {
class Lock;
class Management;
} // namespace rmqha::session

namespace rmqha::policy {

/// For reading a policy and writing it back: runs at the same time take turns. Throws session::LockTaken.
std::unique_ptr<session::Lock> lock_policy(session::Session& session, Policy const& policy);

// How `policy apply` makes its changes, and keeps a way back.

/// Warns of policies to be changed or deleted that the broker would not take back as they are.
void warn_of_lost(session::Session& session, std::vector<Change> const& changes, Rules const& rules);

/// Writes what `policy apply` reads to go back. Throws Error(usage) when the file is there and holds something else:
/// that may be the only way back from an earlier run.
void write_rollback(std::string const& path, Exported const& kept);

/// What can be done when only some changes were made, in full sentences.
struct WaysOut {
    base::Advice go_on;
    base::Advice undo;
};

/// All changes in their order, each with time of its own unless --deadline was given. Throws Error(partial) when some
/// were made and then one failed.
void carry_out_all(session::Session& session, session::Management& api, std::vector<Change> const& changes,
                   WaysOut const& out);

} // namespace rmqha::policy
