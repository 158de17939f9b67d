#pragma once

#include "cmd/page/status.hpp"

#include "base/clock.hpp"
#include "base/error.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

class Context;

/// A cluster's members as each of them sees the others.
struct MembersView {
    Status status; ///< findings: only where members differ, or lag behind their version
};

/// Asks the context's nodes over their management API, by the deadline. Throws as health::take_snapshot() does; nodes
/// that do not answer are part of the view.
MembersView view_members(Context& context, base::TimePoint deadline);

/// Versions, memory and disk of each. Pure.
std::string members_table(MembersView const& view, output::Layout layout);
/// "members", "feature_flags_off" and "differences". Pure.
nlohmann::ordered_json members_json(MembersView const& view);

struct MembersOptions {
    bool feature_flags = false; ///< list them all
};

/// Answers `cluster status` for the context's cluster, wherever it runs. ExitCode::no unless all members run and agree.
base::ExitCode show_members(Context& context, MembersOptions const& options);

} // namespace rmqha::cmd
