#include "cmd/cli/options.hpp"
#include "cmd/client/commands.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

void add_client_choice(Command command, ClientChoiceOptions& options, Effect effect)
{
    command.add_text("connection", options.names, "CONNECTION",
                     "address and port of a client, or the name of its connection; repeat for more");
    auto const user = command.add_text("--of-user", options.user, "USER", "only the connections of this user");
    auto const queue =
        command.add_text("--queue", options.queue, "QUEUE", "only the connections that consume from this queue");
    command.add_duration("--idle-for", options.idle_for,
                         effect == Effect::reads
                             ? "only the connections that have carried nothing but heartbeats for this long"
                             : "only the connections that have carried nothing but heartbeats for this long; waiting "
                               "consumers stay, unless CONNECTION or --queue names them");
    auto const* const vhost_help = "only the connections to this vhost";
    if (effect == Effect::reads) {
        add_only_vhost(command, options.vhosts, vhost_help, without({queue}));
    } else {
        add_vhost_limit(command, options.vhosts, vhost_help);
        user.refuse_empty();
        queue.refuse_empty();
    }
}

flow::ClientChoice choice_of(Context& context, ClientChoiceOptions const& options)
{
    flow::ClientChoice choice{.names = options.names,
                              .user = options.user,
                              .idle_for = options.idle_for,
                              .if_exists = options.if_exists,
                              .vhosts = options.vhosts.as_set()};
    require_vhosts(context, options.vhosts);
    if (!options.queue.empty()) {
        choice.queue.emplace(context.settings().vhost, options.queue);
    }
    return choice;
}

bool sees_all(management::Whoami const& user, flow::ClientChoice const& choice)
{
    return user.may_monitor() || choice.user == user.name;
}

std::vector<flow::Client> read_clients(Context& context, session::Management& api, flow::ClientChoice const& choice,
                                       bool needs_idle_times)
{
    auto clients = flow::get_clients(api);
    flow::add_activity(api, clients, context.clock.wall(), needs_idle_times || choice.idle_for);
    if (choice.idle_for) {
        auto but_for_idleness = choice;
        but_for_idleness.idle_for.reset();
        auto const unknown =
            std::ranges::count_if(flow::chosen_clients(clients, but_for_idleness), [&](auto const& one) {
                auto const& activity = one.activity;
                bool const is_old_enough = !activity.age || *activity.age >= *choice.idle_for;
                return is_old_enough &&
                       (!activity.idle || (activity.may_be_idle_longer && *activity.idle < *choice.idle_for));
            });
        if (unknown > 0) {
            context.console.warn(
                fmt::format("left out, because the idle time is not known: {}. It is known only for AMQP "
                            "0-9-1, and without a channel only up to 59m",
                            base::counted(static_cast<std::uint64_t>(unknown), "connection")));
        }
    }
    return flow::chosen_clients(clients, choice);
}

void add_client(Command root)
{
    auto const client = root.add_command("client", "List and close client connections");
    add_client_list(client);
    add_client_close(client);
}

} // namespace rmqha::cmd
