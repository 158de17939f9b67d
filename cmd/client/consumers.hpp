#pragma once

#include "cmd/cli/lists.hpp"

#include "flow/clients.hpp"

#include <vector>

namespace rmqha::cmd {

/// `client list --consumers`: one row for each consumer on these connections, by vhost and queue. Consumers without a
/// listed connection, such as local shovels, are among them unless the choice is about connections.
void answer_consumers(Context& context, session::Management& api, std::vector<flow::Client> const& clients,
                      flow::ClientChoice const& choice, ListStyle const& style);

} // namespace rmqha::cmd
