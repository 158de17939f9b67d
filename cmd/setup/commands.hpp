#pragma once

#include "cmd/cli/command.hpp"

namespace rmqha::cmd {

inline constexpr char const* k_kinds_help = "user, permission, topic-permission, vhost, limit, exchange, queue, "
                                            "binding, shovel, upstream, parameter or global-parameter";
inline constexpr char const* k_object_name_help =
    "its name; the user of a permission, the vhost of a limit, the source exchange of a binding";

void add_setup_list(Command setup);
void add_setup_change(Command setup);
void add_setup_plan(Command setup);
void add_setup_export(Command setup);
void add_setup_diff(Command setup);
void add_setup_schema(Command setup);
void add_setup_backup(Command setup);

} // namespace rmqha::cmd
