#include "cmd/cli/lists.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/client/commands.hpp"
#include "cmd/client/consumers.hpp"

#include "base/advice.hpp"
#include "base/connection_options.hpp"
#include "config/configuration.hpp"
#include "output/json.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

constexpr base::milliseconds k_client_list_time = std::chrono::seconds(30);

struct ClientListOptions {
    ClientChoiceOptions choice;
    std::string sort = "unacked";
    bool reverse = false;
    bool consumers = false;
    ListStyle style;
};

/// Figures fall and names rise.
void sort_clients(std::vector<flow::Client>& clients, ClientListOptions const& options)
{
    auto const& by = options.sort;
    std::ranges::stable_sort(clients, {}, [&by](flow::Client const& one) {
        auto const& connection = one.connection;
        auto const seconds = [](auto const& time) { return time ? static_cast<std::uint64_t>(time->count()) : 0; };
        auto const figure = by == "unacked"     ? one.unacknowledged().lower_bound()
                            : by == "channels"  ? one.channels.known().size()
                            : by == "consumers" ? one.consumers.known().size()
                            : by == "age"       ? seconds(one.activity.age)
                            : by == "idle"      ? seconds(one.activity.idle)
                            : by == "traffic"   ? one.activity.bytes_from_client.lower_bound() +
                                                    one.activity.bytes_to_client.lower_bound()
                                              : 0;
        return std::pair(-static_cast<std::int64_t>(figure), by == "name"     ? connection.given_name
                                                             : by == "user"   ? connection.user
                                                             : by == "vhost"  ? connection.vhost
                                                             : by == "client" ? connection.name
                                                                              : "");
    });
    if (options.reverse) {
        std::ranges::reverse(clients);
    }
}

void answer_clients(Context& context, std::vector<flow::Client> const& clients, ListStyle const& style)
{
    auto& console = context.console;
    if (context.wants_table()) {
        answer_list(context, client_list(clients), style, "no connection found");
    } else if (context.format() == output::Format::ndjson) {
        for (auto const& client : clients) {
            console.answer(output::to_text(client_json(client), false));
        }
    } else {
        output::ListText list("connections");
        for (auto const& client : clients) {
            console.answer(list.next(client_json(client)));
        }
        console.answer(list.end());
    }
}

base::ExitCode list_clients(Context& context, ClientListOptions const& options)
{
    if (context.configuration().flags().contains("user") && !context.configuration().nodes_given()) {
        context.console.note("--user is the login of rmqha; for the connections of one user, use --of-user");
    }
    session::Management api(context, k_client_list_time);
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "user");
    auto const choice = choice_of(context, options.choice);
    auto clients = read_clients(context, api, choice,
                                options.sort == "idle" || std::ranges::count(options.style.columns, "idle") > 0);
    if (clients.empty() && choice.queue && !topology::get_queue(api, choice.queue->first, choice.queue->second)) {
        throw base::Error(base::ExitCode::no,
                          fmt::format(R"(no queue "{}" in vhost "{}")", choice.queue->second, choice.queue->first),
                          base::advice("See `{}`.", base::command("rmqha queue list")));
    }
    sort_clients(clients, options);
    if (choice.vhosts.empty() && std::ranges::any_of(clients, [&](auto const& one) {
            return one.connection.vhost != context.settings().vhost;
        })) {
        warn_of_unused_vhost(context, "it lists the connections of all vhosts; for one, use --only-vhost");
    }
    options.consumers ? answer_consumers(context, api, clients, choice, options.style)
                      : answer_clients(context, clients, options.style);
    if (!sees_all(user, choice)) {
        context.console.warn(k_only_own_connections);
        return base::ExitCode::partial;
    }
    return base::ExitCode::ok;
}

} // namespace

void add_client_list(Command client)
{
    auto const options = std::make_shared<ClientListOptions>();
    auto const command = client.add_command(
        "list", "List connections with their queues, unacknowledged messages and idle time, or list consumers");
    add_client_choice(command, options->choice, Effect::reads);
    auto const consumers = command.add_flag("--consumers", options->consumers,
                                            "one row for each consumer, with the columns vhost, queue, client, name, "
                                            "user, prefetch, ack, state and tag");
    command
        .add_choice("--sort", options->sort,
                    {"unacked", "channels", "consumers", "age", "idle", "traffic", "client", "name", "user", "vhost"},
                    "what to sort by (default unacked); the highest figures come first")
        .excludes(consumers);
    command.add_flag("--reverse", options->reverse, "reverse the order").excludes(consumers);
    add_list_options(command, options->style, client_list({}).names());
    command.set_examples({{"rmqha client list", "those that hold the most messages come first"},
                          {"rmqha client list --queue orders", "who consumes from this queue?"},
                          {"rmqha client list --idle-for 30m", "connections that may have been forgotten"},
                          {"rmqha client list --consumers --format csv", "all consumers, for a spreadsheet"}});
    command.set_action({needs::k_api, Effect::reads, Scope::vhosts}, list_clients, options);
}

} // namespace rmqha::cmd
