#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/client/commands.hpp"
#include "cmd/page/losses.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/phrases.hpp"
#include "output/json.hpp"
#include "output/wait_reporter.hpp"
#include "safety/observation.hpp"
#include "session/management.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace rmqha::cmd {

namespace {

/// The broker gives a client 30 s to answer before it drops the connection.
constexpr base::milliseconds k_close_time = std::chrono::minutes(1);
constexpr auto k_close_pause = std::chrono::milliseconds(500);

struct CloseOptions {
    ClientChoiceOptions choice;
    bool force = false;
};

safety::Harms harms_of_closing(Context& context, std::vector<flow::Client> const& clients)
{
    std::vector<flow::Connection> connections;
    std::ranges::transform(clients, std::back_inserter(connections), &flow::Client::connection);
    return safety::deletions_by_closing(context, connections);
}

/// Returns those that are still open at the deadline.
std::vector<flow::Connection> close_and_wait(Context& context, session::Management& api,
                                             std::vector<flow::Client> const& clients)
{
    std::vector<flow::Connection> open;
    for (auto const& client : clients) {
        flow::close_connection(api, client.connection);
        open.push_back(client.connection);
    }
    output::WaitReporter waits(context.console, context.clock);
    for (open = flow::still_open(api, open); !open.empty() && context.clock.now() + 4 * k_close_pause < api.deadline();
         open = flow::still_open(api, open)) {
        waits.waiting(flow::connection_text(open.front()) + " is closing");
        context.clock.sleep_until(context.clock.now() + k_close_pause, context.stop);
    }
    context.console.clear_progress();
    return open;
}

/// Of those that are not `open`: 3 connections (2 to vhost "a", 1 to vhost "b").
std::string connections_text(std::vector<flow::Client> const& clients, std::vector<flow::Connection> const& open = {})
{
    std::map<std::string, std::size_t> counts;
    for (auto const& client : clients) {
        if (std::ranges::count(open, client.connection.name, &flow::Connection::name) == 0) {
            ++counts[output::escaped(client.connection.vhost)];
        }
    }
    auto text = base::counted(clients.size() - open.size(), "connection");
    if (counts.size() <= 1) {
        return counts.empty() || counts.contains("/") ? text
                                                      : fmt::format(R"({} to vhost "{}")", text, counts.begin()->first);
    }
    std::vector<std::string> parts;
    for (auto const& [vhost, count] : counts) {
        parts.push_back(fmt::format(R"({} to vhost "{}")", base::format_count(count), vhost));
    }
    return fmt::format("{} ({})", text, fmt::join(parts, ", "));
}

void answer_closed(Context& context, std::vector<flow::Client> const& clients,
                   std::vector<flow::Connection> const& open, safety::Harms const& losses)
{
    auto list = nlohmann::ordered_json::array();
    for (auto const& client : clients) {
        auto& json = list.emplace_back(client_json(client));
        json["closed"] =
            !context.dry_run() && std::ranges::count(open, client.connection.name, &flow::Connection::name) == 0;
    }
    answer(context,
           fmt::format("{} {}\n", context.dry_run() ? "would close" : "closed", connections_text(clients, open)) +
               (context.dry_run() ? "" : bystander_losses_page(losses, context.console.layout())),
           with_changed(
               context,
               output::document(
                   {{"dry_run", context.dry_run()}, {"connections", list}, {"losses", bystander_losses_json(losses)}}),
               !clients.empty()));
}

/// A consumer of a quiet queue is idle, and still needed.
std::vector<flow::Client> clients_to_close(Context& context, session::Management& api, flow::ClientChoice const& choice)
{
    auto clients = read_clients(context, api, choice);
    if (choice.idle_for && choice.names.empty() && !choice.queue) {
        if (auto const kept =
                std::erase_if(clients, [](auto const& one) { return !one.consumers || !one.consumers->empty(); })) {
            context.console.note(fmt::format("keeping {} with waiting consumers; to close those, add --queue QUEUE",
                                             base::counted(kept, "idle connection")));
        }
    }
    return clients;
}

/// Throws Error(denied) if the user may not close one of them, or sees none and may have missed some. Returns the exit
/// code for closing all of them: partial if others may be hidden.
base::ExitCode check_rights(Context& context, management::Whoami const& user, flow::ClientChoice const& choice,
                            std::vector<flow::Client> const& clients)
{
    auto const own = fmt::format("For the connections of this user, add --of-user {}.", base::shell_word(user.name));
    if (!user.is_administrator() && !context.dry_run() &&
        std::ranges::any_of(clients, [&](flow::Client const& one) { return one.connection.user != user.name; })) {
        throw base::Error(base::ExitCode::denied,
                          "closing the connections of other users requires the tag administrator",
                          "No connection was closed. " + own);
    }
    auto const is_found = [&](std::string const& address) {
        return std::ranges::any_of(clients, [&](flow::Client const& one) {
            return one.connection.name == address || flow::client_address(one.connection.name) == address;
        });
    };
    if (sees_all(user, choice) || (!choice.names.empty() && std::ranges::all_of(choice.names, is_found))) {
        return base::ExitCode::ok;
    }
    if (clients.empty()) {
        throw base::Error(base::ExitCode::denied, fmt::format("no connection found, but {}", k_only_own_connections),
                          own);
    }
    context.console.warn(fmt::format("others may stay open: {}", k_only_own_connections));
    return base::ExitCode::partial;
}

void keep_still_idle(Context& context, session::Management& api, flow::ClientChoice const& choice,
                     std::vector<flow::Client>& clients)
{
    api.allow(context, k_close_time);
    auto const still_idle = clients_to_close(context, api, choice);
    auto const woken = std::erase_if(clients, [&](flow::Client const& one) {
        return std::ranges::count(still_idle, one.connection.name,
                                  [](auto const& other) { return other.connection.name; }) == 0;
    });
    if (woken > 0) {
        context.console.note(fmt::format("no longer idle, or gone: {}", base::counted(woken, "connection")));
    }
}

ExitStatus close_clients(Context& context, CloseOptions const& options)
{
    auto choice = choice_of(context, options.choice);
    if (choice.empty()) {
        throw base::Error(base::ExitCode::usage, "client close: no connection given",
                          base::advice("Name a connection as `{}` shows it, or use --of-user, --queue or --idle-for.",
                                       base::command("rmqha client list")));
    }
    session::Management api(context, k_close_time);
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "user");
    choice.if_exists = choice.if_exists || !sees_all(user, choice); // a name that is not found may be hidden
    auto clients = clients_to_close(context, api, choice);
    auto const done = check_rights(context, user, choice, clients);
    if (clients.empty() && !choice.idle_for && !choice.if_exists) {
        throw base::Error(base::ExitCode::no, "no connection matches",
                          base::advice("See `{}`.", base::command("rmqha client list")));
    }
    if (clients.empty()) {
        answer_closed(context, {}, {}, {});
        return base::ExitCode::ok;
    }
    if (context.wants_table()) {
        context.console.answer(client_list(clients).table(context.console.layout()));
        context.console.flush();
    }
    safety::Harms losses;
    bool is_first = true;
    auto const plan = [&] {
        if (!std::exchange(is_first, false) && choice.idle_for) {
            keep_still_idle(context, api, choice, clients);
        }
        auto const harms = harms_of_closing(context, clients);
        losses = safety::losses_among(harms);
        return ChangePlan{
            .question = fmt::format("close {}, and requeue the unacknowledged messages", connections_text(clients)),
            .harms = harms};
    };
    auto const preview = [&] {
        answer_closed(context, clients, {}, losses);
        return done;
    };
    auto const apply = [&] {
        api.allow(context, k_close_time);
        auto const open = close_and_wait(context, api, clients);
        answer_closed(context, clients, open, losses);
        if (!open.empty()) {
            throw base::Error(base::ExitCode::timeout,
                              fmt::format("the broker still lists {}", flow::connection_text(open.front())),
                              base::advice("The broker has accepted the request. Check again with `{}`.",
                                           base::command("rmqha client list")));
        }
        return done;
    };
    return run_change(context, {.plan = plan,
                                .preview = preview,
                                .apply = apply,
                                .declined = "no connection was closed",
                                .accepts_harms = options.force});
}

} // namespace

void add_client_close(Command client)
{
    auto const options = std::make_shared<CloseOptions>();
    auto const command = client.add_command("close", "Close connections, so that their messages are redelivered");
    add_client_choice(command, options->choice, Effect::changes);
    add_accepted_losses(command);
    command.add_flag("--force", options->force, "the same as --accept with all its keys").consent();
    command.add_if_exists("connection", &options->choice.if_exists);
    command.set_examples(
        {{"rmqha client close 10.0.0.5:41234", "one connection, after a question"},
         {"rmqha client close --queue orders --dry-run", "show the consumers that would be closed"},
         {"rmqha client close --idle-for 30m --of-user shop --yes", "close what an application has leaked"}});
    command.set_action({needs::k_api, Effect::changes, Scope::vhosts}, close_clients, options);
}

} // namespace rmqha::cmd
