#pragma once

#include "cmd/cli/command.hpp"

#include "flow/clients.hpp"
#include "output/layout.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

// The subcommands of `client`, and what they share.

void add_client_list(Command client);
void add_client_close(Command client);

struct ClientChoiceOptions {
    std::vector<std::string> names;
    std::string user;
    std::string queue;
};

/// `options` must live as long as the option tree.
void add_client_choice(Command command, ClientChoiceOptions& options, Effect effect);

/// The queue is that of the vhost in force.
flow::ClientChoice choice_of(Context& context, ClientChoiceOptions const& options);

std::string clients_table(std::vector<flow::Client> const& clients, output::Layout layout);
nlohmann::ordered_json client_json(flow::Client const& client);

} // namespace rmqha::cmd
