#pragma once

#include "cmd/monitor/usage_page.hpp"
#include "cmd/page/audit.hpp"
#include "cmd/page/status.hpp"

namespace rmqha::cmd {

class Context;

// What these commands show with their default options. All throw Error if no node answers.
Status collect_status(Context& context);
Audit collect_audit(Context& context);
UsageReport collect_usage(Context& context);

} // namespace rmqha::cmd
