#include "cmd/cli/options.hpp"
#include "cmd/queue/commands.hpp"

namespace rmqha::cmd {

void add_queue_choice(Command sub, queues::Choice& choice, std::string const& all_help)
{
    auto const names = sub.add_text("queue", choice.names, "QUEUE", "name of a queue; repeat for more");
    auto const pattern =
        sub.add_text("--pattern", choice.pattern, "PATTERN",
                     "select all queues whose name matches this regular expression; anchor it with ^ or $")
            .excludes(names);
    if (!all_help.empty()) {
        sub.add_flag("--all", choice.all, all_help).excludes(names).excludes(pattern);
    }
}

void add_queue(Command root)
{
    auto const queue =
        root.add_command("queue", "Declare, list and delete queues, move their messages, and repair their replication");
    add_queue_declare(queue);
    add_queue_list(queue);
    add_queue_status(queue);
    add_queue_why(queue);
    add_queue_remove(queue);
    add_queue_sync(queue);
    add_queue_rebalance(queue);
    add_queue_repair(queue);
    add_queue_move(queue);
    add_queue_inspect(queue);
    add_queue_dump(queue);
    add_queue_load(queue);
    add_queue_migrate(queue);
}

} // namespace rmqha::cmd
