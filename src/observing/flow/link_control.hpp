#pragma once

#include "flow/facts.hpp"

#include <string>
#include <vector>

namespace rmqha::session {
class Management;
class Session;
} // namespace rmqha::session

/// Listing and restarting shovels and federation links. `owner` names a shovel or an upstream by kind, vhost and name.
namespace rmqha::flow {

/// Those that have a status, in all vhosts. Throws Error(config) when their management plugin is not enabled.
std::vector<Link> get_links(session::Management& api, Link::Kind kind);

/// "on-confirm", "on-publish" or "no-ack". Throws Error(no) when there is no such shovel or upstream.
std::string get_ack_mode(session::Management& api, Link const& owner);

/// Throws Error(no) when there is none.
std::vector<Link> get_links_to_restart(session::Management& api, Link const& owner);

/// Returns them as they are once all are running, or after 15 seconds; after 3 minutes for a shovel that is slow to
/// stop. Throws Error if one was not restarted.
std::vector<Link> restart_links(session::Session& session, session::Management& api, std::vector<Link> links);

} // namespace rmqha::flow
