#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/cli/only_vhosts.hpp"

#include "flow/clients.hpp"
#include "management/types.hpp"
#include "output/list.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

// The subcommands of `client`, and what they share.

void add_client_list(Command client);
void add_client_close(Command client);

struct ClientChoiceOptions {
    std::vector<std::string> names;
    std::string user;
    std::string queue;
    std::optional<base::milliseconds> idle_for;
    bool if_exists = false;
    OnlyVhosts vhosts;
};

/// `options` must live as long as the option tree.
void add_client_choice(Command command, ClientChoiceOptions& options, Effect effect);

/// The queue is that of the vhost in force.
flow::ClientChoice choice_of(Context& context, ClientChoiceOptions const& options);

/// Whether the broker lists to this user every connection that may be of the choice.
bool sees_all(management::Whoami const& user, flow::ClientChoice const& choice);
inline constexpr auto* k_only_own_connections = "without the tag monitoring, a user sees only its own connections";

/// Those of the choice, with their activity. Warns of connections whose idle time is needed and not known.
std::vector<flow::Client> read_clients(Context& context, session::Management& api, flow::ClientChoice const& choice,
                                       bool needs_idle_times = false);

output::List client_list(std::vector<flow::Client> const& clients);
nlohmann::ordered_json client_json(flow::Client const& client);

} // namespace rmqha::cmd
