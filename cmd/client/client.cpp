#include "cmd/cli/options.hpp"
#include "cmd/client/commands.hpp"

namespace rmqha::cmd {

void add_client_choice(Command command, ClientChoiceOptions& options, Effect effect)
{
    command.add_text("connection", options.names, "CONNECTION",
                     "address and port of a client, or the name of its connection; repeat for more");
    auto const user = command.add_text("--of-user", options.user, "USER", "only the connections of this user");
    auto const queue =
        command.add_text("--queue", options.queue, "QUEUE", "only the connections that consume from this queue");
    if (effect != Effect::reads) {
        user.refuse_empty();
        queue.refuse_empty();
    }
}

flow::ClientChoice choice_of(Context& context, ClientChoiceOptions const& options)
{
    flow::ClientChoice choice{.names = options.names, .user = options.user};
    if (!options.queue.empty()) {
        choice.queue.emplace(context.settings().vhost, options.queue);
    }
    return choice;
}

void add_client(Command root)
{
    auto const client = root.add_command("client", "List and close client connections");
    add_client_list(client);
    add_client_close(client);
}

} // namespace rmqha::cmd
