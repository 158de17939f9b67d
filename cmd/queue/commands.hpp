#pragma once

#include "cmd/cli/command.hpp"
#include "queues/choice.hpp"

#include <string>

namespace rmqha::cmd {

// What `queue` is made of, one per subcommand, and what they share.

void add_queue_declare(Command queue);
void add_queue_list(Command queue);
void add_queue_status(Command queue);
void add_queue_why(Command queue);
/// delete and purge.
void add_queue_remove(Command queue);
void add_queue_sync(Command queue);
void add_queue_rebalance(Command queue);
void add_queue_repair(Command queue);
/// move, copy and retry.
void add_queue_move(Command queue);
void add_queue_inspect(Command queue);
void add_queue_dump(Command queue);
void add_queue_load(Command queue);
void add_queue_migrate(Command queue);

/// Adds the arguments; `options` must live as long as the option tree. With an empty `all_help` there is no --all.
void add_queue_choice(Command sub, queues::Choice& choice, std::string const& all_help);

} // namespace rmqha::cmd
