#pragma once

#include "local/local_cluster.hpp"

namespace rmqha::local {

struct ServerChoice {
    std::string path;   ///< versioned folder, or a prefix that contains one; empty: where packages put it
    std::string chroot; ///< folder of another Debian system; empty: this one. `path` is then inside it
};

/// Finds the server (the newest, should there be several) and reads its version from its plugins. Throws Error:
/// unavailable when there is none, usage when a folder cannot be what it is said to be or a chroot is asked for by
/// another user than root.
Server find_server(ServerChoice const& choice);

/// The server as it is now: a package's upgrade removes the versioned folder and puts another beside it. Throws
/// Error(unavailable) when no server of that series (3.10, say) is there: the nodes' data is for that.
Server present_server(Server const& known);

/// The PATH of the server's nodes and tools: this process's own, after the Erlang that lies beside the server if there
/// is one (lib/erlang beside lib/rabbitmq, as conda has them; /opt/erlang beside /opt/rabbitmq).
std::string search_path(Server const& server);

/// Throws Error(usage) naming the nearest one when the server has no plugin of that name.
void check_plugins(Server const& server, std::vector<std::string> const& plugins);

} // namespace rmqha::local
